"""Uploads and downloads with Amazon's native S3 client, for `s3-libraries.ts`."""

import io
import os
from urllib.parse import urlsplit

from awscrt.auth import AwsCredentialsProvider
from awscrt.http import HttpHeaders, HttpRequest
from awscrt.io import ClientTlsContext, TlsContextOptions
from awscrt.s3 import S3Client, S3RequestTlsMode, S3RequestType, S3ResponseError, create_default_s3_signing_config

endpoint = urlsplit(os.environ["AWS_ENDPOINT_URL"])
transport = {"tls_mode": S3RequestTlsMode.DISABLED}
if endpoint.scheme == "https":
    options = TlsContextOptions()
    options.override_default_trust_store_from_path(ca_filepath=os.environ["AWS_CA_BUNDLE"])
    transport = {"tls_connection_options": ClientTlsContext(options).new_connection_options()}
credentials = AwsCredentialsProvider.new_environment()
signing = create_default_s3_signing_config(region="us-east-1", credential_provider=credentials)
client = S3Client(region="us-east-1", signing_config=signing, **transport)


def put(key, content):
    headers = HttpHeaders([("Host", endpoint.netloc), ("Content-Length", str(len(content)))])
    request = HttpRequest("PUT", f"/data/{key}", headers, io.BytesIO(content))
    client.make_request(type=S3RequestType.PUT_OBJECT, request=request).finished_future.result()


def get(key):
    content = bytearray()
    request = HttpRequest("GET", f"/data/{key}", HttpHeaders([("Host", endpoint.netloc)]))
    client.make_request(
        type=S3RequestType.GET_OBJECT, request=request, on_body=lambda chunk, **_: content.extend(chunk)
    ).finished_future.result()
    return content


for size_bytes in [0, 1, 17 * 2**20]:
    sent = os.urandom(size_bytes)
    put(size_bytes, sent)
    assert get(size_bytes) == sent, size_bytes
try:
    get("missing")
    raise AssertionError("a missing object was downloaded")
except S3ResponseError as error:
    assert b"<Key>missing</Key>" in error.body, error
