/** A small JSON file that is read once and replaced atomically: a crash leaves either the old or the new content. */
import { readFileSync, renameSync } from 'node:fs'
import type * as v from 'valibot'
import {
  decodeText,
  errorCode,
  fromJson,
  ok,
  parseExactJson,
  t,
  TextError,
  textOf,
  toJson,
  type Result,
  type Text,
} from '#core/base'
import { replaceFile, type WriteCode } from './durable-files'
import { parseStored, type StoredContent } from './stored-content'

/**
 * The file exists but cannot be read: it belongs to another user, is not a regular file, or was saved in an unknown
 * encoding. It must not be replaced.
 */
export class UnreadableFile extends TextError {
  readonly hint: Text

  constructor(message: Text, hint: Text = t`Check the file’s owner and permissions.`) {
    super(message)
    this.hint = hint
  }
}

export interface Document<Content> {
  readonly get: () => Content
  /** Replaces the content durably. On failure the old content stays in effect. */
  readonly set: (next: Content) => Result<null, WriteCode>
  /** `set` succeeds even while the disk refuses the content. */
  readonly holdsInMemory?: boolean
  /** True if the file did not exist. */
  readonly isNew: boolean
  /** True if the file as a whole could not be parsed. */
  readonly isCorrupt: boolean
  /** The path that a corrupt file was moved to, or null. */
  readonly setAsideAs: string | null
  /** The JSON paths of the entries that could not be parsed. They stay in the file. */
  readonly invalid: readonly string[]
}

export interface DocumentOptions {
  /** Changes stay in memory, and a corrupt file stays in place. */
  readonly isReadOnly?: boolean
  /** Used instead of the file's content. */
  readonly text?: string | undefined
}

/**
 * Opens a document. A missing file yields `fallback`. A corrupt file is renamed, never overwritten. Throws
 * UnreadableFile.
 */
export function openDocument<Schema extends v.GenericSchema>(
  file: string,
  schema: Schema,
  fallback: v.InferOutput<Schema>,
  nowMs: () => number,
  { isReadOnly = false, text = readText(file) }: DocumentOptions = {},
): Document<v.InferOutput<Schema>> {
  const stored = text === undefined ? null : parseText(text, schema, fallback)
  const isCorrupt = text !== undefined && stored === null
  const setAsideAs =
    isCorrupt && !isReadOnly ? `${file}.bad-${new Date(nowMs()).toISOString().replace(/[:.]/g, '-')}` : null
  if (setAsideAs !== null) renameSync(file, setAsideAs)
  let content = stored?.value ?? fallback
  return {
    get: () => content,
    set: (next) => {
      const written = isReadOnly ? ok(null) : replaceFile(file, toJson(stored?.withRetained(next) ?? next))
      if (written.ok) content = next
      return written
    },
    isNew: text === undefined,
    isCorrupt,
    setAsideAs,
    invalid: stored?.invalid ?? [],
  }
}

function readBytes(file: string): Buffer | undefined {
  try {
    return readFileSync(file)
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined
    throw new UnreadableFile(t`${file} cannot be read (${errorCode(error)}).`)
  }
}

function readText(file: string): string | undefined {
  const bytes = readBytes(file)
  if (bytes === undefined) return undefined
  const text = decodeText(bytes, file)
  if (text.ok) return text.value
  // Intact JSON in a legacy encoding: loading it would replace its letters for good. Anything else is corrupt.
  if (parseExactJson(bytes.toString()) !== undefined)
    throw new UnreadableFile(textOf(text.error, 'message'), textOf(text.error, 'hint'))
  return ''
}

function parseText<Schema extends v.GenericSchema>(
  text: string,
  schema: Schema,
  fallback: v.InferOutput<Schema>,
): StoredContent<v.InferOutput<Schema>> | null {
  try {
    return parseStored(schema, fromJson(text), fallback)
  } catch {
    return null
  }
}
