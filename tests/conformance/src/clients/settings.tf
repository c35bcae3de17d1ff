# Every setting of a bucket that Holdfast accepts, for `s3-settings.ts`. The provider is configured as in the guide.

terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

resource "aws_s3_bucket" "configured" {
  bucket        = "configured"
  force_destroy = true
  tags          = { team = "a" }
}

locals {
  bucket = aws_s3_bucket.configured.id
}

resource "aws_s3_bucket_public_access_block" "configured" {
  bucket             = local.bucket
  block_public_acls  = true
  ignore_public_acls = true
}

resource "aws_s3_bucket_ownership_controls" "configured" {
  bucket = local.bucket
  rule {
    object_ownership = "BucketOwnerPreferred"
  }
}

resource "aws_s3_bucket_versioning" "configured" {
  bucket = local.bucket
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_cors_configuration" "configured" {
  bucket = local.bucket
  cors_rule {
    allowed_origins = ["https://app.example.org"]
    allowed_methods = ["GET", "PUT"]
  }
}

resource "aws_s3_bucket_accelerate_configuration" "configured" {
  bucket = local.bucket
  status = "Suspended"
}

resource "aws_s3_bucket_request_payment_configuration" "configured" {
  bucket = local.bucket
  payer  = "BucketOwner"
}

resource "aws_s3_bucket_acl" "configured" {
  bucket     = local.bucket
  acl        = "private"
  depends_on = [aws_s3_bucket_ownership_controls.configured]
}

resource "aws_s3_bucket_policy" "configured" {
  bucket = local.bucket
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = "*"
      Action    = "s3:GetObject"
      Resource  = "${aws_s3_bucket.configured.arn}/public/*"
    }]
  })
}

resource "aws_s3_bucket_lifecycle_configuration" "configured" {
  bucket = local.bucket
  rule {
    id     = "tidy"
    status = "Enabled"
    filter {}
    noncurrent_version_expiration {
      noncurrent_days = 30
    }
    abort_incomplete_multipart_upload {
      days_after_initiation = 7
    }
  }
}

resource "aws_s3_object" "hello" {
  bucket  = local.bucket
  key     = "notes/hello.txt"
  content = "Hello"
  tags    = { kind = "note" }
}
