/** A recording as a file: gzip of JSON lines. After the header, each line patches the last entry of its kind. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import * as v from 'valibot'
import { RECORDING_LIMITS, RECORDING_TOO_LARGE } from '#contract/recordings'
import {
  applyPatch,
  diff,
  errorCode,
  fail,
  fromJson,
  ok,
  t,
  TextError,
  toJson,
  type Patch,
  type Result,
  type Text,
} from '#core/base'
import { checkNesting } from '../../platform/routing/ids'
import { Aliases } from './aliases'
import { anonymize } from './anonymize'
import { ENTRY_SCHEMAS, type Entry, type EntryKind } from './entries'

const FORMAT = 'quorate-recording'
const VERSION = 1

const MIB = 1024 * 1024
const LIMITS = {
  unpackedBytesMax: 64 * MIB,
  lineBytesMax: 8 * MIB,
  linesMax: 500_000,
  /** With their patches applied: one entry, and all together. */
  entryBytesMax: 8 * MIB,
  entriesBytesMax: 256 * MIB,
  /** During an export, the console goes on polling between two slices of work. */
  sliceMs: 15,
} as const
const SCALAR_BYTES = 8

const PATCHED: readonly EntryKind[] = ['groups', 'observation', 'incident']
const headerSchema = v.object({ format: v.literal(FORMAT), version: v.pipe(v.number(), v.integer(), v.minValue(1)) })
const lineSchema = v.tuple([v.string(), v.custom<Patch>((patch) => typeof patch === 'object' && patch !== null)])

const NOT_A_RECORDING = fail('invalid-input', t`This file is not a Quorate recording.`)
const TOO_LARGE_UNPACKED = fail('too-large', t`This recording is too large when unpacked.`)
export const damaged = (why: Text): Result<never, 'invalid-input'> =>
  fail('invalid-input', t`This recording is damaged: ${why}`, t`Copy or export the recording again.`)

/** Estimates the size of a value. Throws if it is nested too deeply. */
function bytesOf(value: unknown, depth = 0): number {
  if (typeof value === 'string') return SCALAR_BYTES + value.length
  if (typeof value !== 'object' || value === null) return SCALAR_BYTES
  const keys = Object.keys(value)
  checkNesting(keys, depth)
  // A patch can make an array long without filling it.
  let bytes = SCALAR_BYTES + (Array.isArray(value) ? value.length : 0)
  for (const key of keys) bytes += key.length + bytesOf((value as Record<string, unknown>)[key], depth + 1)
  return bytes
}

/** The limits are the same for writing and reading, so that every exported file opens. */
class Budget {
  #lines = 0
  #bytes = 0
  #sliceEndMs = 0

  get bytes(): number {
    return this.#bytes
  }

  async admits(value: unknown): Promise<boolean> {
    if (performance.now() > this.#sliceEndMs) {
      await nextTurn()
      this.#sliceEndMs = performance.now() + LIMITS.sliceMs
    }
    const bytes = bytesOf(value)
    this.#lines += 1
    this.#bytes += bytes
    return bytes <= LIMITS.entryBytesMax && this.#bytes <= LIMITS.entriesBytesMax && this.#lines <= LIMITS.linesMax
  }
}

function validate(kind: EntryKind, value: unknown): void {
  const { issues } = v.safeParse(ENTRY_SCHEMAS[kind], value, { abortEarly: true })
  if (issues) throw new TextError(t`The field ${`${kind}.${v.getDotPath(issues[0]) ?? ''}`.slice(0, 80)} is invalid.`)
}

/** Returns null if the entries exceed a limit. Throws if one is invalid. */
export async function writeRecording(
  entries: Iterable<Entry>,
  { release, isAnonymized }: { readonly release: string; readonly isAnonymized: boolean },
): Promise<Buffer | null> {
  const header = `${toJson({ format: FORMAT, version: VERSION, release })}\n`
  const [lines, budget, aliases, last] = [[header], new Budget(), new Aliases(), new Map<EntryKind, unknown>()]
  let bytes = header.length
  for (const [kind, given] of entries) {
    validate(kind, given)
    const value = isAnonymized ? anonymize(ENTRY_SCHEMAS[kind], given, aliases) : given
    if (value === undefined) continue
    const line = `${toJson([kind, diff(last.get(kind), value) ?? {}])}\n`
    if (PATCHED.includes(kind)) last.set(kind, value)
    const lineBytes = Buffer.byteLength(line)
    bytes += lineBytes
    if (lineBytes > LIMITS.lineBytesMax || bytes > LIMITS.unpackedBytesMax) return null
    if (!(await budget.admits(kind === 'repeat' ? last.get('observation') : value))) return null
    lines.push(line)
  }
  const file = await promisify(gzip)(lines.join(''), { level: 9 })
  return file.length <= RECORDING_LIMITS.fileBytesMax ? file : null
}

type Read<Value> = Result<Value, 'invalid-input' | 'too-large'>

async function unpack(file: Buffer): Promise<Read<Buffer>> {
  if (file.length > RECORDING_LIMITS.fileBytesMax) return RECORDING_TOO_LARGE
  if (file[0] !== 0x1f || file[1] !== 0x8b) return NOT_A_RECORDING
  try {
    return ok(await promisify(gunzip)(file, { maxOutputLength: LIMITS.unpackedBytesMax }))
  } catch (error) {
    if (errorCode(error) === 'ERR_BUFFER_TOO_LARGE') return TOO_LARGE_UNPACKED
    return damaged(errorCode(error) === 'Z_BUF_ERROR' ? t`The file is truncated.` : t`The file cannot be unpacked.`)
  }
}

function* linesOf(bytes: Buffer): Generator<Buffer, undefined> {
  for (let from = 0; from < bytes.length;) {
    const to = bytes.indexOf('\n', from) + 1 || bytes.length
    yield bytes.subarray(from, to)
    from = to
  }
}

function checkHeader(line: Buffer | undefined): Read<null> {
  const header = v.safeParse(v.pipe(v.string(), v.parseJson(), headerSchema), line?.toString('utf8', 0, MIB))
  if (!header.success) return NOT_A_RECORDING
  const { version } = header.output
  return version <= VERSION
    ? ok(null)
    : fail(
        'invalid-input',
        t`This recording was made by a newer Quorate (format ${version}).`,
        t`Upgrade Quorate to open it.`,
      )
}

const isKnown = (kind: string): kind is EntryKind => Object.hasOwn(ENTRY_SCHEMAS, kind)

/**
 * Passes each entry to `take`, which may throw to refuse it. Skips the kinds that a later release has added. Returns
 * the estimated bytes of all entries.
 */
export async function readRecording(file: Buffer, take: (entry: Entry) => void): Promise<Read<number>> {
  const unpacked = await unpack(file)
  if (!unpacked.ok) return unpacked
  const lines = linesOf(unpacked.value)
  const header = checkHeader(lines.next().value)
  if (!header.ok) return header
  const [budget, last] = [new Budget(), new Map<string, unknown>()]
  let lineNumber = 1
  try {
    for (const line of lines) {
      lineNumber += 1
      if (line.length > LIMITS.lineBytesMax) return TOO_LARGE_UNPACKED
      const [kind, patch] = v.parse(lineSchema, fromJson(line.toString()))
      const value = applyPatch(last.get(kind), patch)
      if (!(await budget.admits(kind === 'repeat' ? last.get('observation') : value))) return TOO_LARGE_UNPACKED
      if (!isKnown(kind)) continue
      validate(kind, value)
      last.set(kind, value)
      take([kind, value] as Entry)
    }
    return ok(budget.bytes)
  } catch (error) {
    return damaged(error instanceof TextError ? error.text : t`Line ${lineNumber} is malformed.`)
  }
}
