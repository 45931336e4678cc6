/**
 * What a console writes into a member's folder as it starts the member, for later consoles. Keepers of every version
 * can hold it, and it survives a reboot.
 */
import * as v from 'valibot'
import type { EndedAgent } from '../../../../contract/keeper'
import type { Host } from '../host'

const FILE = 'started.json'
const noteSchema = v.object({
  bootId: v.nullable(v.string()),
  /** The version of the program, named by its content. */
  program: v.string(),
  /** As `Programs` has it. */
  build: v.pipe(v.string(), v.regex(/^[\w .,:+-]{1,100}$/)),
})
export type StartNote = v.InferOutput<typeof noteSchema>

/** Returns null if there is no note that can be read. */
export async function readNote(host: Host, name: string): Promise<StartNote | null> {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), noteSchema), await host.folder(name).readPrivate(FILE))
  return parsed.success ? parsed.output : null
}

/** Returns the note before. Does not bring back the folder of a cluster that was removed. */
export async function replaceNote(host: Host, name: string, note: StartNote): Promise<StartNote | null> {
  const [before, clusters] = await Promise.all([readNote(host, name), host.folders()])
  const text = JSON.stringify(note)
  if (
    text !== JSON.stringify(before) &&
    clusters.ok &&
    clusters.value.some((cluster) => name.startsWith(`${cluster}/`))
  )
    await host.folder(name).write(FILE, text)
  return before
}

/** Returns the build of the program that runs; null unless it is known to be newer than `own`. */
export const newerBuild = (note: StartNote | null, running: string, own: string): string | null =>
  note?.program === running && note.build.localeCompare(own, 'en', { numeric: true }) > 0 ? note.build : null

/** Says that the host was restarted after the note was written; null if it was not. */
export const restartSince = (note: StartNote | null, host: Host, bootId: string | null): string | null =>
  bootId !== null && (note?.bootId ?? bootId) !== bootId ? `${host.name} was restarted.` : null

/** Says how a process ended, as far as its keeper remembers; null if it was told to. */
export const endOf = (ended: EndedAgent | undefined, host: Host): string | null =>
  ended?.code === 0
    ? null
    : `Its process on ${host.name} has ended${ended === undefined ? '' : ` (${ended.signal ?? `exit code ${ended.code}`})`}.`
