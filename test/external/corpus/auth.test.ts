import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { finishWork } from '#base/work.ts'
import { decodeAuthIncremental, encodeAuthIncremental } from '#ceph/auth/auth-incremental.ts'
import { decodeMonCap, encodeMonCap } from '#ceph/auth/cap/mon-cap.ts'
import {
  decodeAuthCapsInfo,
  decodeAuthTicket,
  encodeAuthCapsInfo,
  encodeAuthTicket,
} from '#ceph/auth/cephx/auth-ticket.ts'
import * as cephx from '#ceph/auth/cephx/protocol.ts'
import { decodeCryptoKey, encodeCryptoKey } from '#ceph/auth/crypto-key.ts'
import { decodeEntityAuth, encodeEntityAuth } from '#ceph/auth/entity-auth.ts'
import {
  decodeKeyServerData,
  decodeKeyServerIncremental,
  encodeKeyServerIncremental,
  writeKeyServerData,
} from '#ceph/auth/key-server-data.ts'
import {
  decodeExpiringCryptoKey,
  decodeRotatingSecrets,
  encodeExpiringCryptoKey,
  encodeRotatingSecrets,
} from '#ceph/auth/rotating-secrets.ts'
import { decodeWhole, type Reader } from '#ceph/codec/reader.ts'
import { decodeEntityName, encodeEntityName } from '#ceph/codec/type/entity-name.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { available, blobsOf } from './blobs.ts'

type Reencode = (bytes: Buffer) => E.Either<unknown, Buffer>

const codec =
  <A>(decode: (r: Reader) => A, encode: (w: Writer, a: A) => void): Reencode =>
  (bytes) =>
    E.map((value: A) => toBytes((w) => encode(w, value)))(decodeWhole(decode, bytes))

/** Ceph's type name → the bytes after decoding and encoding. */
const TYPES: Readonly<Record<string, Reencode>> = {
  AuthCapsInfo: codec(decodeAuthCapsInfo, encodeAuthCapsInfo),
  AuthMonitor__Incremental: codec(decodeAuthIncremental, encodeAuthIncremental),
  AuthTicket: codec(decodeAuthTicket, encodeAuthTicket),
  CephXAuthenticate: codec(cephx.decodeAuthenticate, cephx.encodeAuthenticate),
  CephXAuthorize: codec(cephx.decodeAuthorize, cephx.encodeAuthorize),
  CephXAuthorizeChallenge: codec(cephx.decodeServerChallenge, cephx.encodeServerChallenge),
  CephXAuthorizeReply: codec(cephx.decodeAuthorizeReply, cephx.encodeAuthorizeReply),
  CephXChallengeBlob: codec(cephx.decodeChallengeBlob, cephx.encodeChallengeBlob),
  CephXRequestHeader: codec(cephx.decodeRequestHeader, cephx.encodeRequestHeader),
  CephXResponseHeader: codec(cephx.decodeResponseHeader, cephx.encodeResponseHeader),
  CephXServerChallenge: codec(cephx.decodeServerChallenge, cephx.encodeServerChallenge),
  CephXServiceTicket: codec(cephx.decodeServiceTicket, cephx.encodeServiceTicket),
  CephXServiceTicketInfo: codec(cephx.decodeServiceTicketInfo, cephx.encodeServiceTicketInfo),
  CephXServiceTicketRequest: codec(cephx.decodeServiceTicketRequest, cephx.encodeServiceTicketRequest),
  CephXTicketBlob: codec(cephx.decodeTicketBlob, cephx.encodeTicketBlob),
  CryptoKey: codec(decodeCryptoKey, encodeCryptoKey),
  EntityAuth: codec(decodeEntityAuth, encodeEntityAuth),
  EntityName: codec(decodeEntityName, encodeEntityName),
  ExpiringCryptoKey: codec(decodeExpiringCryptoKey, encodeExpiringCryptoKey),
  KeyServer: codec(decodeKeyServerData, (w, data) => finishWork(writeKeyServerData(w, data))),
  KeyServerData: codec(decodeKeyServerData, (w, data) => finishWork(writeKeyServerData(w, data))),
  KeyServerData__Incremental: codec(decodeKeyServerIncremental, encodeKeyServerIncremental),
  MonCap: codec(decodeMonCap, encodeMonCap),
  RotatingSecrets: codec(decodeRotatingSecrets, encodeRotatingSecrets),
}

describe('auth types of the object corpus', () => {
  before(function () {
    if (!available) {
      console.log('      skipped: CEPH_OBJECT_CORPUS names no directory with the object corpus')
      this.skip()
    }
  })

  for (const [type, reencode] of Object.entries(TYPES))
    it(`${type} is decoded completely and re-encoded to the same bytes`, () => {
      const blobs = blobsOf(type)
      assert(blobs.length > 0, 'no blobs')
      for (const { name, bytes } of blobs) {
        const again = reencode(bytes)
        assert(E.isRight(again), `${name}: ${E.isLeft(again) ? JSON.stringify(again.left) : ''}`)
        assert.equal(again.right.toString('hex'), bytes.toString('hex'), name)
      }
    })
})
