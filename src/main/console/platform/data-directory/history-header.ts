/**
 * Reads the schema version of the history from its bytes (https://sqlite.org/fileformat2.html). SQLite itself would
 * create or recover the WAL files, even for a read-only connection.
 */
import { closeSync, openSync, readSync } from 'node:fs'

/** "QRTE", as in history/schema.ts. */
const APPLICATION_ID = 0x51525445
const DATABASE = { headerBytes: 100, userVersionAt: 60, applicationIdAt: 68 } as const
const WAL = { headerBytes: 32, pageBytesAt: 8, saltAt: 16, frameHeaderBytes: 24, frameSaltAt: 8 } as const

/** Returns null beyond the end of the file. */
type ReadAt = (position: number, length: number) => Buffer | null

function withFile(file: string, work: (readAt: ReadAt) => Buffer | null): Buffer | null {
  let descriptor: number | undefined
  try {
    const opened = (descriptor = openSync(file, 'r'))
    return work((position, length) => {
      const bytes = Buffer.alloc(length)
      return readSync(opened, bytes, 0, length, position) === length ? bytes : null
    })
  } catch {
    // The history reports a file that it cannot open.
    return null
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}

/** Returns the database header from the last frame of page 1. After a crash it is newer than the main file's. */
function lastHeaderInWal(readAt: ReadAt): Buffer | null {
  const wal = readAt(0, WAL.headerBytes)
  if (wal === null) return null
  let header: Buffer | null = null
  for (let at: number = WAL.headerBytes; ; at += WAL.frameHeaderBytes + wal.readUInt32BE(WAL.pageBytesAt)) {
    const frame = readAt(at, WAL.frameHeaderBytes + DATABASE.headerBytes)
    // Frames with another salt predate the last checkpoint.
    if (frame?.readBigUInt64BE(WAL.frameSaltAt) !== wal.readBigUInt64BE(WAL.saltAt)) return header
    if (frame.readUInt32BE(0) === 1) header = frame.subarray(WAL.frameHeaderBytes)
  }
}

/** Returns null if the file is missing, unreadable, or not a Quorate history. */
export function historySchemaVersion(file: string): number | null {
  const header = withFile(`${file}-wal`, lastHeaderInWal) ?? withFile(file, (read) => read(0, DATABASE.headerBytes))
  return header?.readUInt32BE(DATABASE.applicationIdAt) === APPLICATION_ID
    ? header.readUInt32BE(DATABASE.userVersionAt)
    : null
}
