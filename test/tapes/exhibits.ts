/** The incidents of a few tapes, stored for the tests that read or draw one without replaying it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import type { Evidence } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import { fromJson, toJson } from '#core/base'
import type { Verdict } from './replay'
import { EXTENSION } from './tape'

export interface Exhibit {
  readonly name: string
  readonly incident: Incident
  readonly evidence: Evidence
}

/** Relative to the checkout. */
const FOLDER = 'test/tapes/exhibits'
const TAPES = [
  'etcd.kill',
  'etcd.partition',
  'mariadb.full-disk',
  'mongodb.bad-setting',
  'mysql.bad-setting',
  'patroni.store-loss',
  'postgres.failover',
  'postgres.lock-queue',
  'postgres.revoked-grant',
  'sentinel.bad-setting',
]

const fileOf = (name: string): string => path.join(FOLDER, name + EXTENSION)

/** Every replay gives other IDs, so an exhibit is replaced only if its transcript has changed. */
export function renewExhibit(name: string, { incidents, evidence }: Verdict, hasChanged: boolean): void {
  if (!TAPES.includes(name) || (!hasChanged && existsSync(fileOf(name)))) return
  mkdirSync(FOLDER, { recursive: true })
  writeFileSync(fileOf(name), brotliCompressSync(toJson({ name, incident: incidents[0], evidence: evidence[0] })))
}

export const loadExhibits = (): Exhibit[] =>
  TAPES.map((name) => fromJson(brotliDecompressSync(readFileSync(fileOf(name))).toString()) as Exhibit)
