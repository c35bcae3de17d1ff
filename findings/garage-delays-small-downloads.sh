#!/usr/bin/env bash
# Guess: on loopback, Garage answers a GET of 16 KiB in a millisecond or two, and reusing the connection can only help.
# Seen:  with Garage 2.2.0 and boto3, such a GET takes more than 40 ms on a reused connection, but less if each
#        request opens a new one. Garage sends the headers first, and the body only after the client has acknowledged them,
#        which Linux delays by 40 ms. A client that acknowledges immediately (TCP_QUICKACK) does not wait.
# So:    one connection gets about 23 small files a second, however fast the machine is. Garage's rate in the small GET rows of
#        `npm run bench -- versus` measures this delay, so compare its processor time instead.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/server" --channel conda-forge garage=2.2.0 >/dev/null
python3 -m venv python && python/bin/pip install --quiet boto3==1.45.8

cat > garage.toml <<TOML
metadata_dir = "$folder/meta"
data_dir = "$folder/data"
replication_factor = 1
rpc_bind_addr = "127.0.0.1:28112"
rpc_public_addr = "127.0.0.1:28112"
rpc_secret = "$(printf '%064d' 1)"
[s3_api]
s3_region = "us-east-1"
api_bind_addr = "127.0.0.1:28111"
TOML
export GARAGE_CONFIG_FILE=$folder/garage.toml RUST_LOG=error
export AWS_ENDPOINT_URL=http://127.0.0.1:28111 AWS_DEFAULT_REGION=us-east-1
export AWS_ACCESS_KEY_ID=GK$(printf '%024d' 1) AWS_SECRET_ACCESS_KEY=$(printf '%064d' 2)
server/bin/garage server &
curl --silent --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null "$AWS_ENDPOINT_URL"
{
  server/bin/garage layout assign --zone here --capacity 1G "$(server/bin/garage node id --quiet | cut -d@ -f1)"
  server/bin/garage layout apply --version 1
  server/bin/garage key import --yes -n test "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY"
  server/bin/garage key allow --create-bucket test
} >/dev/null

cat > get.py <<'PY'
import os, socket, statistics, time
import boto3

s3, content = boto3.client("s3"), os.urandom(16384)
s3.create_bucket(Bucket="files")
s3.put_object(Bucket="files", Key="a.bin", Body=content)

def report(how, before_request=lambda: None, after_headers=lambda body: None):
    seconds = []
    for _ in range(41):
        before_request()
        start = time.monotonic()
        body = s3.get_object(Bucket="files", Key="a.bin")["Body"]
        after_headers(body)
        assert body.read() == content
        seconds.append(time.monotonic() - start)
    median = statistics.median(seconds)
    print(f"{how}:", "40 ms or more" if median >= 0.04 else "less than 40 ms")

def acknowledge(body):
    body._raw_stream.connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)

report("one connection")
report("a new connection each time", before_request=s3.close)
report("one connection with TCP_QUICKACK", after_headers=acknowledge)
PY
python/bin/python get.py | tee seen
diff seen - <<'SEEN'
one connection: 40 ms or more
a new connection each time: less than 40 ms
one connection with TCP_QUICKACK: less than 40 ms
SEEN
