/** A small JSON file that is read once and replaced atomically: a crash leaves either the old or the new content. */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, fromJson, ok, toJson } from '../../../core/base'

export type WriteCode = 'no-space' | 'write-failed'

/**
 * The file exists but cannot be read: it belongs to another user, or is not a regular file. It must not be replaced.
 */
export class UnreadableFile extends Error {
  constructor(file: string, code: string) {
    super(`${file} cannot be read (${code}).`)
  }
}

/**
 * Opens a document. A missing file yields `fallback`. An invalid file is renamed, never overwritten. Throws
 * UnreadableFile.
 */
export function openDocument<Schema extends v.GenericSchema>(
  file: string,
  schema: Schema,
  fallback: v.InferOutput<Schema>,
  nowMs: () => number,
) {
  const read = readDocument(file, schema)
  let content = read.content ?? fallback
  let setAsideAs: string | null = null
  if (read.bad) {
    setAsideAs = `${file}.bad-${new Date(nowMs()).toISOString().replace(/[:.]/g, '-')}`
    renameSync(file, setAsideAs)
  }
  return {
    get: (): v.InferOutput<Schema> => content,
    /** Replaces the content durably. On failure the old content stays in effect. */
    set: (next: v.InferOutput<Schema>): Result<null, WriteCode> => {
      const written = replaceFile(file, toJson(next))
      if (written.ok) content = next
      return written
    },
    /** The path that an invalid file was moved to, or null. */
    setAsideAs,
    /** True if the file did not exist. */
    isNew: read.content === null && !read.bad,
  }
}

function readDocument<Schema extends v.GenericSchema>(
  file: string,
  schema: Schema,
): { readonly content: v.InferOutput<Schema> | null; readonly bad: boolean } {
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') return { content: null, bad: false }
    throw new UnreadableFile(file, code ?? 'unknown')
  }
  try {
    const parsed = v.safeParse(schema, fromJson(text))
    return parsed.success ? { content: parsed.output, bad: false } : { content: null, bad: true }
  } catch {
    return { content: null, bad: true }
  }
}

/** Replaces a file atomically and durably, with owner-only permissions. */
export function replaceFile(file: string, text: string): Result<null, WriteCode> {
  const temporary = `${file}.new`
  try {
    const descriptor = openSync(temporary, 'w', 0o600)
    try {
      // Not writeSync: on a nearly full disk it writes only part of the text, without an error.
      writeFileSync(descriptor, text)
      fsyncSync(descriptor)
    } finally {
      closeSync(descriptor)
    }
    renameSync(temporary, file)
    return ok(null)
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown'
    if (code === 'ENOSPC' || code === 'EDQUOT')
      return fail('no-space', `The disk with ${file} is full.`, 'Free some space and try again.')
    return fail(
      'write-failed',
      `${file} could not be written (${code}).`,
      'Check that the directory belongs to you and is not read-only.',
    )
  }
}
