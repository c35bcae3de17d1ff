version: v2
modules:
  - path: proto
lint:
  use: [STANDARD]
breaking:
  # Like FILE, except that a message may move to another file of its package, which changes nothing on the wire.
  use: [PACKAGE]
