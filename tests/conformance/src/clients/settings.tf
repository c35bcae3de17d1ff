# Every setting of a bucket that Holdfast accepts, for `s3-settings.ts`. The provider is configured as in the guide.

terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

variable "team" {
  default = "a"
}

resource "aws_s3_bucket" "configured" {
  bucket        = "configured"
  force_destroy = true
  tags          = { team = var.team }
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

resource "aws_s3_object" "hello" {
  bucket  = local.bucket
  key     = "notes/hello.txt"
  content = "Hello"
  tags    = { kind = "note" }
}
