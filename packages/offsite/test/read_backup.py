"""Reads the newest snapshot of an off-site backup without Holdfast.

Usage: read_backup.py REPOSITORY BACKUP_KEY_FILE OUTPUT [DIGEST:CRC32:LENGTH ...]

Writes OUTPUT/metadata, and each chunk of the snapshot as OUTPUT/<chunk id>. Prints the snapshot's id, and then the
chunk id for each DIGEST:CRC32:LENGTH. This program uses only what docs/reference/formats/offsite-backup.md says.
It requires the packages cryptography, pyrage and zstandard.
"""

import hashlib
import hmac
import json
import re
import struct
import sys
import zlib
from pathlib import Path

import pyrage
import zstandard
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

ID = "[0-9a-f]{32}"


def derive(key, purpose, data):
    return hmac.digest(key, purpose.encode() + b"\0" + data, "sha256")


class Repository:
    def __init__(self, root, key_file):
        self.root = root
        self.key = self.unlock(self.read_id(), key_file)

    def names(self, pattern):
        paths = (path.relative_to(self.root).as_posix() for path in self.root.rglob("*"))
        return sorted(name for name in paths if re.fullmatch(pattern, name))

    def read_id(self):
        for name in ("config", "config.copy"):
            try:
                config = json.loads((self.root / name).read_bytes())
                checksum = hashlib.sha256(f"{config['version']} {config['id']}".encode()).hexdigest()[:16]
                if checksum != config["checksum"]:
                    continue
            except (OSError, ValueError, KeyError):
                continue
            if config["version"] > 1:
                sys.exit("The format is too new.")
            return config["id"]
        sys.exit("There is no intact configuration.")

    def unlock(self, repository_id, key_file):
        secrets = re.findall(r"AGE-SECRET-KEY-\S+", key_file.read_text())
        identities = [pyrage.x25519.Identity.from_str(secret) for secret in secrets]
        for name in self.names(rf"keys/{ID}-{ID}\.age"):
            try:
                key = pyrage.decrypt((self.root / name).read_bytes(), identities)
            except pyrage.DecryptError:
                continue
            if derive(key, "repository", b"")[:16].hex() == repository_id:
                return key
        sys.exit("The backup key is wrong.")

    def cipher(self, name):
        return AESGCM(derive(self.key, "file", name.encode()))

    def message(self, name, message):
        return self.cipher(name).decrypt(message[:12], message[12:], message[:12])

    def encrypted_file(self, name):
        return zstandard.decompress(self.message(name, (self.root / name).read_bytes()))

    def newest_snapshot(self):
        files = [json.loads(self.encrypted_file(name)) for name in self.names(f"snapshots/{ID}")]
        return max(files, key=lambda file: (file["snapshot"]["sequence"], file["snapshot"]["createdAtMs"]))

    def stream(self, file, kind):
        layout = file.get("blocks", file)
        numbers = range(len(layout["partBytes"][kind]))
        content = b"".join(self.encrypted_file(f"parts/{file['snapshot']['id']}-{kind}-{n}") for n in numbers)
        for _ in range(layout.get("depths", {}).get(kind, 0)):
            ids = [content[at : at + 16] for at in range(0, len(content), 16)]
            wanted = set(ids)
            blocks = {block_id: data for block_id, data in self.chunks() if block_id in wanted}
            content = b"".join(blocks[block_id] for block_id in ids)
        return content

    def index(self, name, content):
        first = content[4 : 4 + int.from_bytes(content[:4], "big")]
        last = content[-4 - int.from_bytes(content[-4:], "big") : -4]
        for message in (first, last):
            try:
                return len(message), self.message(name, message)
            except (InvalidTag, ValueError):
                continue
        return 0, b""

    def chunks(self):
        """Yields the id and the content of every intact chunk and block in the repository."""
        for name in self.names(f"objects/[0-9a-f]{{2}}/{ID}"):
            content = (self.root / name).read_bytes()
            index_length, entries = self.index(name, content)
            offset = 4 + index_length
            for chunk_id, length in struct.iter_unpack(">16sI", entries):
                stored = content[offset : offset + length]
                offset += length
                try:
                    plain = self.cipher(name).decrypt(chunk_id[:12], stored, chunk_id)
                except InvalidTag:
                    continue
                crc, encoding = struct.unpack(">IB", plain[-5:])
                data = zstandard.decompress(plain[:-5]) if encoding == 1 else plain[:-5]
                if zlib.crc32(data) == crc:
                    yield chunk_id, data

    def chunk_id(self, digest, crc, length):
        return derive(self.key, "chunk", bytes.fromhex(digest) + struct.pack(">II", int(crc), int(length)))[:16]


def main(root, key_file, output, *rows):
    repository, output = Repository(Path(root), Path(key_file)), Path(output)
    file = repository.newest_snapshot()
    output.mkdir()
    (output / "metadata").write_bytes(repository.stream(file, "metadata"))
    ids = repository.stream(file, "chunks")
    wanted = {ids[at : at + 16] for at in range(0, len(ids), 16)}
    for chunk_id, data in repository.chunks():
        if chunk_id in wanted:
            wanted.remove(chunk_id)
            (output / chunk_id.hex()).write_bytes(data)
    print(file["snapshot"]["id"])
    for row in rows:
        print(repository.chunk_id(*row.split(":")).hex())
    if wanted:
        sys.exit(f"{len(wanted)} chunks are missing or damaged.")


if __name__ == "__main__":
    main(*sys.argv[1:])
