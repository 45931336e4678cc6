/**
 * What another console needs to take a cluster up lies on the cluster's hosts: its file and the secrets of its own
 * folder, sealed, and on each host one part of the key. Most of the hosts together can open it, and no single one can:
 * somebody who breaks into one host cannot speak for another member. A host that runs all members has the whole key:
 * there is no other member to speak for (ADR 20).
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { combine, split } from 'shamir-secret-sharing'
import * as v from 'valibot'
import { fail, ok, type Result } from '../../../core/base'
import { clusterId, clusterName } from '../../../contract/fields'
import type { Folder, Host, HostCode, Place } from '../hosts'
import { orAfter } from '../time/or-after'
import {
  asStored,
  parseClusterFile,
  placeSchema,
  unknownKind,
  writeClusterFile,
  type ClusterFile,
  type HostOf,
} from './cluster-file'
import { AUTHORITY_FILE, CLIENT_KEY_FILE } from './credentials'
import { SANDBOX_LIMITS } from './limits'

const COPY_FILE = 'takeover.json'
const HOSTS_MAX = 64
const [CIPHER, KEY_BYTES, NONCE_BYTES, TAG_BYTES] = ['aes-256-gcm', 32, 12, 16] as const

const copySchema = v.object({
  version: v.literal(1),
  clusterId,
  name: clusterName,
  revision: v.pipe(v.number(), v.integer(), v.minValue(0)),
  /** Without the path of an SSH configuration: the console that reads the copy uses its own. */
  hosts: v.pipe(v.array(v.omit(placeSchema, ['config'])), v.minLength(1), v.maxLength(HOSTS_MAX)),
  part: v.pipe(v.string(), v.maxLength(256)),
  /** The same on every host, and another one after each change. */
  sealed: v.pipe(v.string(), v.maxLength(1024 * 1024)),
})
type Copy = v.InferOutput<typeof copySchema>
const secretsSchema = v.object({ [AUTHORITY_FILE]: v.string(), [CLIENT_KEY_FILE]: v.exactOptional(v.string()) })

/** A cluster as its last console left it. */
export interface LeftCluster {
  readonly file: ClusterFile
  /** The secrets of the cluster's own folder, by the name of their file. */
  readonly secrets: Readonly<Record<string, string>>
}
export type AttachCode = HostCode | 'not-found' | 'name-needed' | 'too-few-hosts' | 'not-a-sandbox'

/** Returns the hosts of a cluster; none if it runs on the console's machine. */
export const placesOf = ({ nodes }: ClusterFile): readonly Place[] => [
  ...new Map(nodes.flatMap(({ host }) => (host === undefined ? [] : [[host.name, host] as const]))).values(),
]
export const hostAt = (hostOf: HostOf, host: Place): Host => hostOf({ nodeId: '', host })
const most = (hosts: number): number => Math.floor(hosts / 2) + 1

/** A single host gets the whole key, so no member may run on the console's machine. */
const mayHaveCopies = (file: ClusterFile): boolean =>
  placesOf(file).length > 1 || file.nodes.every(({ host }) => host !== undefined)

/** Returns the copy for each host. */
async function copiesOf(
  home: Folder,
  file: ClusterFile,
): Promise<readonly { readonly place: Place; readonly copy: Copy }[]> {
  const places = placesOf(file)
  const authority = await home.readPrivate(AUTHORITY_FILE)
  if (!mayHaveCopies(file) || authority === null) return []
  const clientKey = await home.readPrivate(CLIENT_KEY_FILE)
  const key = new Uint8Array(randomBytes(KEY_BYTES))
  const parts = places.length === 1 ? [key] : await split(key, places.length, most(places.length))
  const sealed = seal(
    key,
    JSON.stringify({
      file: asStored(file),
      secrets: { [AUTHORITY_FILE]: authority, ...(clientKey !== null && { [CLIENT_KEY_FILE]: clientKey }) },
    }),
  )
  const hosts = places.map(({ name, address, directory }) => ({ name, address, directory }))
  return places.map((place, i) => ({
    place,
    copy: {
      version: 1,
      clusterId: file.clusterId,
      name: file.name,
      revision: file.revision ?? 0,
      hosts,
      part: Buffer.from(parts[i] ?? []).toString('base64'),
      sealed,
    },
  }))
}

function seal(key: Uint8Array, text: string): string {
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv(CIPHER, key, nonce)
  const content = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()])
  return Buffer.concat([nonce, cipher.getAuthTag(), content]).toString('base64')
}

/** Null: this is not the key. */
function unseal(key: Uint8Array, sealed: string): string | null {
  const bytes = Buffer.from(sealed, 'base64')
  try {
    const cipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
    cipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES))
    return Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), cipher.final()]).toString('utf8')
  } catch {
    return null
  }
}

/** Brings the newest copy of one cluster to each of its hosts. A host that is out of reach holds up no other one. */
export class Copies {
  private readonly options: {
    readonly home: Folder
    readonly hostOf: HostOf
    readonly log: { warn(text: string): void }
  }
  private readonly waiting = new Map<Host, string>()
  private readonly writing = new Map<Host, Promise<void>>()

  constructor(options: Copies['options']) {
    this.options = options
  }

  async leave(file: ClusterFile): Promise<void> {
    for (const { place, copy } of await copiesOf(this.options.home, file)) {
      const host = hostAt(this.options.hostOf, place)
      this.waiting.set(host, JSON.stringify(copy))
      if (!this.writing.has(host)) this.writing.set(host, this.bring(host, file.clusterId))
    }
  }

  /**
   * Returns what another console has made of the cluster since; null if none has. Hosts that do not answer in time are
   * passed over.
   */
  async look(file: ClusterFile): Promise<LeftCluster | 'removed' | null> {
    const { home, hostOf } = this.options
    const places = placesOf(file)
    const answered = await mostOf(
      places.map(async (place) => {
        const endMs = performance.now() + SANDBOX_LIMITS.copyRetryMs
        let copies = await copiesOn(hostAt(hostOf, place), file.clusterId)
        // A connection that has just ended, as after a removal, is made again in a moment.
        while (!copies.ok && performance.now() < endMs) {
          await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.changedObserveEveryMs))
          copies = await copiesOn(hostAt(hostOf, place), file.clusterId)
        }
        return copies.ok ? { place, ...copies.value } : null
      }),
    )
    if (places.length > 0 && answered.length >= most(places.length) && answered.every(({ isThere }) => !isThere))
      return 'removed'
    const isNewer = ({ revision = 0 }: { readonly revision?: number }): boolean => revision > (file.revision ?? 0)
    for (const { place, copies } of answered) {
      if (!copies.some(isNewer)) continue
      const found = await findLeft(place, file.clusterId, hostOf, (_place, read) =>
        orAfter<Found | null>(read(), SANDBOX_LIMITS.claimTimeoutMs, null),
      )
      // A host can leave there what it likes. Only a console has the authority's key.
      if (
        found.ok &&
        isNewer(found.value.file) &&
        found.value.secrets[AUTHORITY_FILE] === (await home.readPrivate(AUTHORITY_FILE))
      )
        return found.value
    }
    return null
  }

  /** Resolves once every host has the newest copy, or was found to be out of reach. */
  async settled(): Promise<void> {
    await Promise.all(this.writing.values())
  }

  private async bring(host: Host, folder: string): Promise<void> {
    for (let text = this.waiting.get(host); text !== undefined; text = this.waiting.get(host)) {
      this.waiting.delete(host)
      const written = await host.folder(folder).write(COPY_FILE, text)
      if (!written.ok)
        this.options.log.warn(
          `${host.name} has no copy of what another console needs to take up ${folder}: ${written.error.message}`,
        )
    }
    this.writing.delete(host)
  }
}

/** Returns the answers that there are once most have come and the others have had a moment more. */
export function mostOf<Value>(answers: readonly Promise<Value | null>[]): Promise<readonly Value[]> {
  const come: Value[] = []
  let settled = 0
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      resolve([...come])
    }
    let timer = setTimeout(end, SANDBOX_LIMITS.copyTimeoutMs)
    if (answers.length === 0) end()
    for (const answer of answers)
      void answer.then((value) => {
        settled += 1
        if (value !== null && come.push(value) === most(answers.length)) {
          clearTimeout(timer)
          timer = setTimeout(end, SANDBOX_LIMITS.copyGraceMs)
        }
        if (settled === answers.length) end()
      })
  })
}

type Found = Result<{ readonly isThere: boolean; readonly copies: readonly Copy[] }, HostCode>

/** Reads the copies on a further host; may prepare the way there, or give up and return null. */
export type Visit = (place: Place, read: () => Promise<Found>) => Promise<Found | null>

/** `name` null: the only cluster on the host. */
export async function findLeft(
  place: Place,
  name: string | null,
  hostOf: HostOf,
  visit: Visit = (_place, read) => read(),
): Promise<Result<LeftCluster, AttachCode>> {
  const there = await copiesOn(hostAt(hostOf, place))
  if (!there.ok) return there
  const names = there.value.copies.map((copy) => copy.name).join(', ')
  const [chosen, another] = there.value.copies.filter(
    (copy) => name === null || copy.name === name || copy.clusterId === name,
  )
  if (chosen === undefined)
    return fail(
      'not-found',
      `On ${place.name} there is no cluster${name === null ? '' : ` called ${name}`} to take up.`,
      names === '' ? 'Name a host on which one of its members runs.' : `There are: ${names}.`,
    )
  if (another !== undefined)
    return fail('name-needed', `There are several clusters on ${place.name}: ${names}.`, 'Name the one that is meant.')
  // A host alone must not send the console to another host.
  const parts = chosen.hosts.length > 1 || chosen.hosts[0]?.name === place.name ? [chosen.part] : []
  const missing: string[] = []
  const config = place.config === undefined ? {} : { config: place.config }
  await Promise.all(
    chosen.hosts
      .filter((host) => host.name !== place.name)
      .map(async (host) => {
        const other = { ...host, ...config }
        const copies = await visit(other, () => copiesOn(hostAt(hostOf, other), chosen.clusterId))
        // Only what the first host has as well counts: no other one can put a cluster of its own in the place of this
        // one.
        const same = copies?.ok ? copies.value.copies.find(({ sealed }) => sealed === chosen.sealed) : undefined
        if (same === undefined)
          missing.push(
            copies === null
              ? `${host.name} did not answer in time`
              : copies.ok
                ? `${host.name} has another copy`
                : copies.error.message,
          )
        else parts.push(same.part)
      }),
  )
  const opened = await open(chosen, parts)
  if (typeof opened === 'string')
    return fail('not-a-sandbox', opened, 'Take it up with a newer console. Nothing was changed.')
  if (opened !== null) return ok({ ...opened, file: movedTo(opened.file, place.config) })
  return fail(
    'too-few-hosts',
    `At least ${most(chosen.hosts.length)} of the ${chosen.hosts.length} hosts of ${chosen.name} are needed to take it up: ${missing.join('; ') || 'their copies do not fit together'}.`,
    `Try \`quorate ssh-debug HOST\` for those that were not reached. If others have another copy, ${place.name} may be no host of the cluster any more: name one of them.`,
  )
}

/** Puts it where this console has its clusters. */
export async function keepLeft(home: Folder, { file, secrets }: LeftCluster): Promise<Result<ClusterFile, HostCode>> {
  for (const [secret, text] of Object.entries(secrets)) {
    const written = await home.write(secret, text)
    if (!written.ok) return written
  }
  const written = await writeClusterFile(home, file)
  return written.ok ? ok(file) : written
}

/** `clusterId`: of this one alone. */
async function copiesOn(host: Host, clusterId?: string): Promise<Found> {
  const folders = await host.folders()
  if (!folders.ok) return folders
  const wanted = folders.value.filter((folder) => clusterId === undefined || folder === clusterId)
  const texts = await Promise.all(wanted.map((folder) => host.folder(folder).readPrivate(COPY_FILE)))
  return ok({ isThere: wanted.length > 0, copies: texts.flatMap((text) => parseCopy(text) ?? []) })
}

function parseCopy(text: string | null): Copy | null {
  const parsed = v.safeParse(copySchema, parseJson(text))
  return parsed.success ? parsed.output : null
}

/** One host may have changed its part: then others open it. Returns a sentence for a cluster of an unknown kind. */
async function open(
  { hosts, sealed, clusterId: id }: Copy,
  parts: readonly string[],
): Promise<LeftCluster | string | null> {
  const needed = most(hosts.length)
  for (const some of choices(
    parts.map((part) => Buffer.from(part, 'base64')),
    needed,
  )) {
    const key = needed === 1 ? some[0] : await combine(some.map((part) => new Uint8Array(part))).catch(() => undefined)
    const text = key?.length === KEY_BYTES ? unseal(key, sealed) : null
    if (text === null) continue
    const { file, secrets } = (parseJson(text) ?? {}) as { file: unknown; secrets: unknown }
    const [found, known] = [parseClusterFile(file), v.safeParse(secretsSchema, secrets)]
    // The console goes only to hosts that were asked.
    const isWhole =
      found?.clusterId === id &&
      mayHaveCopies(found) &&
      placesOf(found).every((place) => hosts.some(({ name }) => name === place.name))
    return isWhole && known.success
      ? { file: { ...found, ...(found.unreached && { unreached: [] }) }, secrets: known.output }
      : unknownKind(file)
  }
  return null
}

/** Every choice of `count` out of all. */
function* choices<Item>(all: readonly Item[], count: number): Generator<readonly Item[]> {
  if (count === 0) yield []
  else
    for (const [i, item] of all.entries())
      for (const rest of choices(all.slice(i + 1), count - 1)) yield [item, ...rest]
}

/** Replaces the SSH configuration of each host with the one of this console. */
export function movedTo(file: ClusterFile, config: string | undefined): ClusterFile {
  const moved = <Member extends { readonly host?: Place }>(member: Member): Member => {
    if (member.host === undefined) return member
    const { name, address, directory } = member.host
    return { ...member, host: { name, address, directory, ...(config !== undefined && { config }) } }
  }
  return {
    ...file,
    founders: file.founders.map(moved),
    nodes: file.nodes.map((node) => ({ ...moved(node), ...(node.among && { among: node.among.map(moved) }) })),
  }
}

function parseJson(text: string | null): unknown {
  try {
    return JSON.parse(text ?? '')
  } catch {
    return null
  }
}
