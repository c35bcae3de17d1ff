#!/usr/bin/env bash
# Guess: any program started with `nohup` keeps running when its terminal closes.
# Seen:  Node 26.10.0 resets SIGHUP to its default action at startup, so the signal kills `nohup node ...` and `nohup npm start`.
#        `sleep` survives when it is started in the same way.
# So:    a Node server must handle SIGHUP itself, and can detect `nohup` only by the absence of a terminal. Alternatively, use
#        `setsid`.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund node@26.10.0
node=$PWD/node_modules/node/bin/node

# Prints "lives" or "dies" after a hang-up, which reaches a program once it has begun.
after_hangup() {
  nohup "$@" > output 2> errors < /dev/null &
  local pid=$!
  until [ "$(tr '\0' ' ' < "/proc/$pid/cmdline")" = "$* " ]; do sleep 0.1; done
  [ "$1" != "$node" ] || until grep -q begun output; do sleep 0.1; done
  kill -HUP "$pid"
  sleep 1
  if kill "$pid" 2> /dev/null; then echo lives; else echo dies; fi
}

sleep_does=$(after_hangup sleep 60)
node_does=$(after_hangup "$node" -e 'console.log("begun"); setTimeout(() => {}, 60_000)')
echo "nohup sleep: $sleep_does; nohup node $("$node" --version): $node_does"
[ "$sleep_does" = lives ] && [ "$node_does" = dies ]
