/**
 * The logs of the groups with data: one folder each under `groups`. A list beside them names every log that this node
 * has, so a folder that is missing is damage. A group is listed after its log exists and before it runs, and is taken
 * off the list before its folder is deleted.
 *
 * Each log has a mark beside the node's folder, which shows up an older copy of the log (ADR 12). The mark is made
 * after the group is listed, and removed before it is taken off the list. So the mark of a group that is not listed
 * shows up an older copy of the list.
 */
import fs from 'node:fs'
import path from 'node:path'
import { fail, ok, utf8Decode, utf8Encode, type Result } from '#core/base'
import { logMarkFolderOf, type NodeStart } from '#contract/agent'
import { FolderDisk, NO_LOCK, type openWal } from '../disk'
import type { StorageFailureCode } from '../ports'
import type { GroupLog, GroupLogs } from '../shards'
import { olderCopy, storageFailure, type OpenedWal, type OpenFailureCode, type Wal } from '../wal'
import { AGENT_PROCESS_LIMITS } from './limits'
import { foreignAsDamage, inGroup } from './log-failures'

type Place = Pick<NodeStart, 'directory' | 'clusterId' | 'nodeId'>
type Open = (options: Omit<Parameters<typeof openWal>[0], 'nowMs'>) => Promise<Result<OpenedWal, OpenFailureCode>>

const LIST_FILE = 'groups.json'
const LIST_BYTES_MAX = 1024 * 1024
/** The ending of a folder that is being deleted. */
const ENDED = '.ended'
/** The name of a mark is this and the number of its group. */
const MARK = 'group-'

/** The founders of each group. */
type Listed = ReadonlyMap<number, readonly string[]>

export class ShardLogs implements GroupLogs {
  readonly found = new Map<number, GroupLog & { readonly founders: readonly string[] }>()
  readonly #start: Place
  readonly #open: Open
  readonly #folder: string
  readonly #marks: string
  readonly #wals = new Map<number, Wal>()
  #listed: Listed = new Map()

  constructor(start: Place, open: Open) {
    this.#start = start
    this.#open = open
    this.#folder = path.join(start.directory, 'groups')
    this.#marks = logMarkFolderOf(path.resolve(start.directory))
  }

  /** Undefined unless the log is open. */
  walOf(group: number): Wal | undefined {
    return this.#wals.get(group)
  }

  async openFound(hasLived: boolean): Promise<Result<undefined, OpenFailureCode>> {
    const read = attempt(() => this.#readList(hasLived))
    if (!read.ok) return read
    for (const [group, founders] of this.#listed) {
      const opened = await this.#openListed(group, founders)
      if (!opened.ok) return opened
      this.found.set(group, { ...opened.value, founders })
    }
    return ok()
  }

  open(group: number, founders: readonly string[], done: (opened: Result<GroupLog, StorageFailureCode>) => void): void {
    this.found.delete(group)
    void this.#openListed(group, founders).then((opened) => {
      if (opened.ok) return done(opened)
      // Neither can happen: these logs take no lock, and a foreign one is told as damage.
      const { code } = opened.error
      done({
        ok: false,
        error: { ...opened.error, code: code === 'wrong-folder' || code === 'in-use' ? 'disk-failed' : code },
      })
    })
  }

  close(group: number, done: () => void): void {
    const wal = this.#wals.get(group)
    this.#wals.delete(group)
    this.found.delete(group)
    if (wal) wal.close(done)
    else setImmediate(done)
  }

  /** A failure costs space only. */
  remove(group: number, done: () => void): void {
    const folder = this.#folderOf(group)
    const unlisted = attempt(() => {
      this.#removeMarks([group])
      this.#writeList(new Map([...this.#listed].filter(([id]) => id !== group)))
      fs.renameSync(folder, folder + ENDED)
      return ok()
    })
    if (unlisted.ok)
      fs.rm(folder + ENDED, { recursive: true, force: true }, () => {
        done()
      })
    else setImmediate(done)
  }

  async closeAll(): Promise<void> {
    await Promise.all(
      [...this.#wals.keys()].map(
        (group) =>
          new Promise<void>((closed) => {
            this.close(group, closed)
          }),
      ),
    )
  }

  #folderOf(group: number): string {
    return path.join(this.#folder, String(group))
  }

  /** The log of group 0 holds the lock of the node's folder. */
  get #disk(): FolderDisk {
    return new FolderDisk(this.#folder, NO_LOCK)
  }

  #readList(hasLived: boolean): Result<undefined, 'corrupt'> {
    fs.mkdirSync(this.#folder, { recursive: true })
    fs.mkdirSync(this.#marks, { recursive: true, mode: 0o700 })
    const marked = fs
      .readdirSync(this.#marks)
      .filter((name) => name.startsWith(MARK))
      .map((name) => Number(name.slice(MARK.length)))
      .filter(Number.isSafeInteger)
    const bytes = this.#disk.read(LIST_FILE, LIST_BYTES_MAX)
    if (bytes === null && !hasLived) {
      this.#removeMarks(marked)
      return this.#writeList(new Map())
    }
    const listed = bytes && parseList(bytes)
    if (listed === null)
      return fail(
        'corrupt',
        `The list of its groups is missing or damaged (${path.join(this.#folder, LIST_FILE)}).`,
        'Replace this member.',
      )
    const unlisted = marked.find((group) => !listed.has(group))
    if (unlisted !== undefined)
      return olderCopy(
        `The list of its groups is an older copy: group ${unlisted} is missing (${path.join(this.#folder, LIST_FILE)}).`,
        this.#marks,
      )
    this.#listed = listed
    for (const name of this.#disk.list())
      if (name.endsWith(ENDED)) fs.rmSync(path.join(this.#folder, name), { recursive: true, force: true })
    return ok()
  }

  #writeList(listed: Listed): Result<undefined, never> {
    this.#disk.replace(LIST_FILE, utf8Encode(JSON.stringify([...listed])))
    this.#listed = listed
    return ok()
  }

  /** Durable when it returns. */
  #removeMarks(groups: readonly number[]): void {
    for (const group of groups) fs.rmSync(this.#markOf(group), { force: true })
    if (fs.existsSync(this.#marks)) new FolderDisk(this.#marks, NO_LOCK).syncNames()
  }

  #markOf(group: number): string {
    return path.join(this.#marks, `${MARK}${group}`)
  }

  /** Creates and lists the log first if it is not listed. */
  async #openListed(group: number, founders: readonly string[]): Promise<Result<GroupLog, OpenFailureCode>> {
    const { clusterId, nodeId } = this.#start
    const place = {
      directory: this.#folderOf(group),
      identity: { clusterId: `${clusterId}/${group}`, nodeId },
      isLocked: true,
      firstSegmentBytes: AGENT_PROCESS_LIMITS.firstSegmentBytes,
    }
    const open: Open = async (options) => {
      const opened = await this.#open(options)
      return opened.ok ? opened : { ok: false, error: inGroup(`group ${group}`, foreignAsDamage(opened.error)) }
    }
    if (!this.#listed.has(group)) {
      const created = await open(place)
      if (!created.ok) return created
      await new Promise<void>((closed) => {
        created.value.wal.close(closed)
      })
      const listed = attempt(() => this.#writeList(new Map([...this.#listed, [group, founders]])))
      if (!listed.ok) return listed
    }
    const opened = await open({ ...place, hasLived: true, outsideMark: this.#markOf(group) })
    if (!opened.ok) return opened
    const { wal, recovered } = opened.value
    this.#wals.set(group, wal)
    return ok({ storage: wal, recovered })
  }
}

const isEntry = (entry: unknown): entry is [number, string[]] =>
  Array.isArray(entry) &&
  Number.isSafeInteger(entry[0]) &&
  entry[0] > 0 &&
  Array.isArray(entry[1]) &&
  entry[1].every((name) => typeof name === 'string')

function parseList(bytes: Uint8Array): Listed | null {
  try {
    const read: unknown = JSON.parse(utf8Decode(bytes) ?? '')
    return Array.isArray(read) && read.every(isEntry) ? new Map(read) : null
  } catch {
    return null
  }
}

function attempt(work: () => Result<undefined, 'corrupt'>): Result<undefined, OpenFailureCode> {
  try {
    return work()
  } catch (error) {
    return { ok: false, error: storageFailure(error, 'keeping the list of groups') }
  }
}
