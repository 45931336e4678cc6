/**
 * The record that a console writes to a member's folder when starting it, for later consoles. It works with every
 * daemon version and survives a reboot.
 */
import * as v from 'valibot'
import type { EndedAgent } from '#contract/host-daemon'
import { t, type Text } from '#core/base'
import type { Host } from '../host'

const FILE = 'started.json'
const startRecordSchema = v.object({
  bootId: v.nullable(v.string()),
  /** Program version (a content hash). */
  program: v.string(),
  /** Same format as `Programs.build`. */
  build: v.pipe(v.string(), v.regex(/^[\w .,:+-]{1,100}$/)),
})
export type StartRecord = v.InferOutput<typeof startRecordSchema>

/** Returns the record, or null if it is missing or invalid. */
export async function readStartRecord(host: Host, name: string): Promise<StartRecord | null> {
  const parsed = v.safeParse(
    v.pipe(v.string(), v.parseJson(), startRecordSchema),
    await host.folder(name).readPrivate(FILE),
  )
  return parsed.success ? parsed.output : null
}

/** Writes the record and returns the previous one. Does not recreate the folder of a removed cluster. */
export async function replaceStartRecord(host: Host, name: string, record: StartRecord): Promise<StartRecord | null> {
  const [before, clusters] = await Promise.all([readStartRecord(host, name), host.folders()])
  const text = JSON.stringify(record)
  if (
    text !== JSON.stringify(before) &&
    clusters.ok &&
    clusters.value.some((cluster) => name.startsWith(`${cluster}/`))
  )
    await host.folder(name).write(FILE, text)
  return before
}

/** Returns the build of the running program if it is known to be newer than `own`, otherwise null. */
export const newerBuild = (record: StartRecord | null, running: string, own: string): string | null =>
  record?.program === running && record.build.localeCompare(own, 'en', { numeric: true }) > 0 ? record.build : null

/** Returns a message if the host rebooted after the record was written, otherwise null. */
export const rebootReason = (record: StartRecord | null, host: Host, bootId: string | null): Text | null =>
  bootId !== null && (record?.bootId ?? bootId) !== bootId ? t`${host.name} was restarted.` : null

/** Describes how a process exited, as far as the daemon knows. Returns null if it was stopped on request. */
export const exitReason = (ended: EndedAgent | undefined, host: Host): Text | null =>
  ended?.code === 0
    ? null
    : ended === undefined
      ? t`The member’s process on ${host.name} has exited.`
      : t`The member’s process on ${host.name} has exited (${ended.signal ?? t`exit code ${String(ended.code)}`}).`
