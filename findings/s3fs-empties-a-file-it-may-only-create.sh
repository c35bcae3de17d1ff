#!/usr/bin/env bash
# Guess: opening a file with mode "xb" never replaces an existing file.
# Seen:  s3fs 2026.9.0 (Python) fails only if data was written. If nothing was written, it omits the condition, raises no error
#        and empties the file. The same happens when a program fails before its first write.
# So:    every process can acquire an empty lock file that is created this way, and an export that fails early erases the existing
#        export. Conditional writes on the server do not help. Use `pipe_file(..., mode="create")`, which fails even for empty
#        content.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p); rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet s3fs==2026.9.0 fsspec==2026.9.0 aiobotocore==3.10.0
python3 -m venv server && server/bin/pip install --quiet 'moto[s3]==5.2.7' flask==3.1.3 flask-cors==6.0.5

export AWS_ENDPOINT_URL=http://127.0.0.1:28093 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
server/bin/moto_server --host 127.0.0.1 --port 28093 >/dev/null 2>&1 &
curl --silent --fail --retry 60 --retry-connrefused --retry-delay 1 --output /dev/null --request PUT "$AWS_ENDPOINT_URL/files"

python/bin/python - <<'PYTHON' | tee seen
import s3fs
s3 = s3fs.S3FileSystem()
path = "files/report.csv"
def one_byte():
    with s3.open(path, "xb") as file:
        file.write(b"x")
def nothing():
    with s3.open(path, "xb"):
        pass
def early_failure():
    with s3.open(path, "xb"):
        raise ValueError("no rows")
def empty_pipe_file():
    s3.pipe_file(path, b"", mode="create")
for action in (one_byte, nothing, early_failure, empty_pipe_file):
    s3.pipe_file(path, b"last year")
    try:
        action()
        outcome = "no error"
    except OSError:
        outcome = "refused"
    except ValueError:
        outcome = "its own error"
    print(f"{action.__name__}: {outcome}, stored: {s3.cat_file(path)}")
PYTHON
diff seen - <<'SEEN'
one_byte: refused, stored: b'last year'
nothing: no error, stored: b''
early_failure: its own error, stored: b''
empty_pipe_file: refused, stored: b'last year'
SEEN
