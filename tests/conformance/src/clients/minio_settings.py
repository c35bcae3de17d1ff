"""Reads and deletes the settings of a new bucket with MinIO's SDK, for `s3-settings.ts`."""

import io
import os
from urllib.parse import urlsplit

from minio import Minio
from minio.commonconfig import SnowballObject
from minio.error import S3Error

endpoint = urlsplit(os.environ["AWS_ENDPOINT_URL"])
client = Minio(
    endpoint.netloc,
    access_key=os.environ["AWS_ACCESS_KEY_ID"],
    secret_key=os.environ["AWS_SECRET_ACCESS_KEY"],
    secure=endpoint.scheme == "https",
)

for setting in ["encryption", "lifecycle", "replication", "tags"]:
    assert getattr(client, f"get_bucket_{setting}")("data") is None, setting
assert client.get_bucket_notification("data").queue_config_list == []
try:
    client.get_bucket_policy("data")
    raise AssertionError("a new bucket has a policy")
except S3Error as error:
    assert error.code == "NoSuchBucketPolicy", error
for setting in ["encryption", "lifecycle", "notification", "policy", "replication", "tags"]:
    getattr(client, f"delete_bucket_{setting}")("data")

client.put_object("data", "/reports/first", io.BytesIO(b"one"), 3)
assert client.get_object("data", "/reports/first").data == b"one"
assert [found.object_name for found in client.list_objects("data", "/reports/")] == ["reports/first"]

[listed] = client.list_objects("data", recursive=True, include_user_meta=True)
assert listed.metadata == {"content-type": "application/octet-stream"}, listed
try:
    client.upload_snowball_objects("data", [SnowballObject("a", data=io.BytesIO(b"a"), length=1)])
    raise AssertionError("a bulk upload was accepted")
except S3Error as error:
    assert error.code == "NotImplemented", error
