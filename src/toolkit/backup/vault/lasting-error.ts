/** Tells the errors of a vault's storage that only an operator can end from those of an outage, which are retried. */
import { LockedError } from './lock-object.ts'

/** Source: open(2); Amazon S3 API reference, Error responses; ceph src/rgw/rgw_common.cc rgw_http_s3_errors. */
const LASTING_CODES: ReadonlySet<unknown> = new Set([
  'EACCES',
  'EISDIR',
  'ENOTDIR',
  'EPERM',
  'EROFS',
  'AccessDenied',
  'AccountProblem',
  'AllAccessDisabled',
  'InvalidAccessKeyId',
  'NoSuchBucket',
  'SignatureDoesNotMatch',
  'UserSuspended',
])

export const isLasting = (error: unknown): boolean =>
  error instanceof LockedError ||
  (error instanceof Error &&
    (LASTING_CODES.has(error.name) ||
      ('code' in error && LASTING_CODES.has(error.code)) ||
      isLasting(error.cause)))
