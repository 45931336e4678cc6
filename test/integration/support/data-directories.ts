/** Data directories that earlier releases wrote. Each is packed in `data/`, and named after the commit. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { lstatSync, readdirSync, readFileSync, truncateSync } from 'node:fs'
import path from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { temporaryFolder } from './folders'

const SEGMENT_BYTES = 16 * 1024 * 1024

/** What it takes to use the data directory of eb12da35f. Its passwords are `sealed-postgres` and `sealed-redis`. */
export const EB12DA35F = {
  closedAtMs: Date.parse('2027-01-08T16:25:45Z'),
  secretKey: Buffer.alloc(32, 'fixture').toString('base64'),
  /** Of kim, an operator of `db` only. */
  token: 'qrt_1WxLFlwmcEc-XJnfeerCoWh7AGG2543vSXBQEEdkT5A',
  /** Saved after the fourth of five entries. */
  auditHead: '97de6811ed9a449fff52d75aaff08830b1f69b9ac5fe05767a6bc2a78e90b08a',
} as const

const filesIn = (folder: string): string[] => readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()

export function unpackDataDirectory(commit: string, folder = temporaryFolder()): string {
  const packed = readFileSync(new URL(`../data/${commit}.tar.br`, import.meta.url))
  execFileSync('tar', ['-x', '--no-same-owner', '-C', folder], { input: brotliDecompressSync(packed) })
  return folder
}

/** Logs are packed without their preallocated space, which members need to start. */
export function restoreLogSizes(folder: string): void {
  for (const name of filesIn(folder))
    if (/segment-\d+\.log$/.test(name)) truncateSync(path.join(folder, name), SEGMENT_BYTES)
}

/** Returns the content hash of each file. With `withMetadata`, even a chmod or a temporary file changes the result. */
export function fingerprint(folder: string, withMetadata = true): Record<string, string> {
  return Object.fromEntries(
    ['.', ...filesIn(folder)].map((name) => {
      const stat = lstatSync(path.join(folder, name), { bigint: true })
      const content = stat.isFile() ? readFileSync(path.join(folder, name)) : ''
      const metadata = withMetadata ? ` ${stat.mode} ${stat.ctimeNs}` : ''
      return [name, createHash('sha256').update(content).digest('hex') + metadata]
    }),
  )
}
