"""Ordinary work with Python's S3 libraries, for `s3-libraries.ts`.

Usage: python s3_libraries.py SNIPPET FUNCTION [ARGUMENT...]

Runs a snippet of the guide, and then the function, which gets the snippet's variables. Each function imports its own
library, because that takes most of the time.
"""

import runpy
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path


def try_boto3(snippet):
    import urllib3
    from botocore.exceptions import ClientError

    s3 = snippet["s3"]
    names = [str(file.relative_to("photos")) for file in Path("photos").rglob("*") if file.is_file()]
    for name in names:
        s3.upload_file(f"photos/{name}", "data", f"photos/{name}")
    pages = s3.get_paginator("list_objects_v2").paginate(Bucket="data", Prefix="photos/", MaxKeys=3)
    keys = [item["Key"] for page in pages for item in page["Contents"]]
    assert keys == sorted(f"photos/{name}" for name in names), keys
    for name in names:
        Path("photos-back", name).parent.mkdir(parents=True, exist_ok=True)
        s3.download_file("data", f"photos/{name}", f"photos-back/{name}")

    note = {"Bucket": "data", "Key": "note"}
    first = s3.put_object(**note, Body=b"one", IfNoneMatch="*")["ETag"]
    s3.put_object(**note, Body=b"two", IfMatch=first, Metadata={"colour": "green"}, Tagging="kind=note")
    try:
        s3.put_object(**note, Body=b"three", IfMatch=first)
        raise AssertionError("an old ETag was accepted")
    except ClientError as error:
        assert error.response["Error"]["Code"] == "PreconditionFailed", error
    assert s3.head_object(**note)["Metadata"] == {"colour": "green"}
    assert s3.get_object_tagging(**note)["TagSet"] == [{"Key": "kind", "Value": "note"}]

    browser = urllib3.PoolManager()
    assert browser.request("PUT", s3.generate_presigned_url("put_object", note), body=b"four").status == 200
    assert browser.request("GET", s3.generate_presigned_url("get_object", note)).data == b"four"
    form = s3.generate_presigned_post("data", "note")
    assert browser.request("POST", form["url"], fields={**form["fields"], "file": ("a.txt", b"five")}).status == 204
    assert s3.get_object(**note)["Body"].read() == b"five"


def try_pyarrow(snippet):
    import pyarrow as pa
    import pyarrow.parquet as pq
    from pyarrow.fs import FileSelector, FileType

    s3 = snippet["s3"]
    table = pa.table({"id": range(20000), "part": [f"p{number % 4}" for number in range(20000)]})
    # The second time replaces the first.
    for _ in range(2):
        pq.write_to_dataset(table, "data/set", ["part"], filesystem=s3, existing_data_behavior="delete_matching")
    assert pq.read_table("data/set", filesystem=s3).sort_by("id").to_pydict() == table.to_pydict()

    large = Path("large").read_bytes()
    with s3.open_output_stream("data/set/large") as stream:
        stream.write(large)
    s3.create_dir("data/moved")
    s3.move("data/set/large", "data/moved/large")
    with s3.open_input_file("data/moved/large") as file:
        assert file.read_at(100_000, len(large) - 100_010) == large[-100_010:-10]

    s3.delete_dir_contents("data/set")
    assert s3.get_file_info(FileSelector("data/set")) == []
    s3.delete_dir("data/set")
    assert s3.get_file_info("data/set").type == FileType.NotFound


def try_deltalake(snippet, append_count):
    import pyarrow as pa
    from deltalake import CommitProperties, DeltaTable, write_deltalake

    url, options = "s3://data/events", snippet["options"]

    def read_ids():
        # After a read by the deprecated pyarrow engine, Python sometimes aborts when it exits.
        return DeltaTable(url, storage_options=options).to_pyarrow_table(engine="datafusion")["id"].to_pylist()

    rows = read_ids()
    ids_by_writer = [[writer * 1000 + number for number in range(int(append_count))] for writer in range(1, 5)]

    def append(ids):
        patient = CommitProperties(max_commit_retries=200)
        for one in ids:
            write_deltalake(url, pa.table({"id": [one]}), mode="append", storage_options=options, commit_properties=patient)

    with ThreadPoolExecutor(4) as writers:
        list(writers.map(append, ids_by_writer))
    appended = sum(ids_by_writer, [])
    table = DeltaTable(url, storage_options=options)
    assert table.version() == len(appended), f"{table.version()} commits for {len(appended)} appends"
    table.optimize.compact()
    table.vacuum(retention_hours=0, enforce_retention_duration=False, dry_run=False)
    found = read_ids()
    assert sorted(found) == sorted(rows + appended), found


globals()[sys.argv[2]](runpy.run_path(sys.argv[1]), *sys.argv[3:])
