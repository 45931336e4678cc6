/**
 * Manifests let another console adopt a cluster. Each host stores the cluster file and the secrets of the cluster's
 * folder, encrypted, plus one share of the key. A majority of hosts can decrypt it but no single host can, so
 * compromising one host does not allow impersonating another member. A host that runs all members holds the whole key,
 * since there is no other member to impersonate (ADR 20).
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { combine, split } from 'shamir-secret-sharing'
import * as v from 'valibot'
import {
  bySurface,
  fail,
  filterByName,
  isTranslations,
  joined,
  listed,
  ok,
  t,
  textOf,
  type Result,
  type Text,
  type Translations,
} from '#core/base'
import { clusterId, clusterName } from '#contract/fields'
import type { Folder, Host, HostCode, HostSpec } from '../hosts'
import { withTimeoutOr } from '../platform/time/with-timeout'
import {
  asStored,
  parseClusterFile,
  hostSpecSchema,
  unknownKindMessage,
  writeClusterFile,
  type ClusterFile,
  type HostOf,
} from './cluster-file'
import { AUTHORITY_FILE, CLIENT_KEY_FILE } from './credentials'
import { MANAGED_LIMITS } from './limits'
import { retry } from '../platform/time/wait'

const MANIFEST_FILE = 'takeover.json'
const HOSTS_MAX = 64
const [CIPHER, KEY_BYTES, NONCE_BYTES, TAG_BYTES] = ['aes-256-gcm', 32, 12, 16] as const

const manifestSchema = v.object({
  version: v.literal(1),
  clusterId,
  name: clusterName,
  revision: v.pipe(v.number(), v.integer(), v.minValue(0)),
  /** Omits the SSH configuration path: the console that reads the manifest uses its own. */
  hosts: v.pipe(v.array(v.omit(hostSpecSchema, ['config'])), v.minLength(1), v.maxLength(HOSTS_MAX)),
  part: v.pipe(v.string(), v.maxLength(256)),
  /** The ciphertext: identical on all hosts, and new after every change. */
  sealed: v.pipe(v.string(), v.maxLength(1024 * 1024)),
})
type Manifest = v.InferOutput<typeof manifestSchema>
const secretsSchema = v.object({ [AUTHORITY_FILE]: v.string(), [CLIENT_KEY_FILE]: v.exactOptional(v.string()) })

/** A cluster as last saved by a console. */
export interface AdoptableCluster {
  readonly file: ClusterFile
  /** The secrets of the cluster's folder, by file name. */
  readonly secrets: Readonly<Record<string, string>>
}
export type AdoptCode = HostCode | 'not-found' | 'name-needed' | 'too-few-hosts' | 'not-a-sandbox'

/** Returns the remote hosts of a cluster. Empty if it runs locally. */
export const remoteHostsOf = ({ nodes }: ClusterFile): readonly HostSpec[] => [
  ...new Map(nodes.flatMap(({ host }) => (host === undefined ? [] : [[host.name, host] as const]))).values(),
]
export const hostForSpec = (hostOf: HostOf, host: HostSpec): Host => hostOf({ nodeId: '', host })
const majority = (hosts: number): number => Math.floor(hosts / 2) + 1

/** A single host gets the whole key, so in that case no member may run on the local machine. */
const mayHaveManifests = (file: ClusterFile): boolean =>
  remoteHostsOf(file).length > 1 || file.nodes.every(({ host }) => host !== undefined)

/** Returns the manifest for each host. */
async function buildManifests(
  home: Folder,
  file: ClusterFile,
): Promise<readonly { readonly place: HostSpec; readonly copy: Manifest }[]> {
  const specs = remoteHostsOf(file)
  const authority = await home.readPrivate(AUTHORITY_FILE)
  if (!mayHaveManifests(file) || authority === null) return []
  const clientKey = await home.readPrivate(CLIENT_KEY_FILE)
  const key = new Uint8Array(randomBytes(KEY_BYTES))
  const shares = specs.length === 1 ? [key] : await split(key, specs.length, majority(specs.length))
  const sealed = seal(
    key,
    JSON.stringify({
      file: asStored(file),
      secrets: { [AUTHORITY_FILE]: authority, ...(clientKey !== null && { [CLIENT_KEY_FILE]: clientKey }) },
    }),
  )
  const hosts = specs.map(({ name, address, directory }) => ({ name, address, directory }))
  return specs.map((place, i) => ({
    place,
    copy: {
      version: 1,
      clusterId: file.clusterId,
      name: file.name,
      revision: file.revision ?? 0,
      hosts,
      part: Buffer.from(shares[i] ?? []).toString('base64'),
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

/** Decrypts the text. Returns null if the key is wrong. */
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

/** Writes the latest manifest of one cluster to each of its hosts. An unreachable host does not block the others. */
export class ManifestStore {
  private readonly options: {
    readonly home: Folder
    readonly hostOf: HostOf
    readonly log: { warn(text: string): void }
  }
  private readonly pending = new Map<Host, string>()
  private readonly writing = new Map<Host, Promise<void>>()

  constructor(options: ManifestStore['options']) {
    this.options = options
  }

  async publish(file: ClusterFile): Promise<void> {
    for (const { place, copy } of await buildManifests(this.options.home, file)) {
      const host = hostForSpec(this.options.hostOf, place)
      this.pending.set(host, JSON.stringify(copy))
      if (!this.writing.has(host)) this.writing.set(host, this.writePending(host, file.clusterId))
    }
  }

  /**
   * Returns the cluster as changed or removed by another console, or null if unchanged. Hosts that time out are
   * skipped.
   */
  async fetchNewer(file: ClusterFile): Promise<AdoptableCluster | 'removed' | null> {
    const { home, hostOf } = this.options
    const specs = remoteHostsOf(file)
    const responses = await awaitMajority(
      specs.map(async (place) => {
        // A connection that has just closed, for example after a removal, is re-established shortly.
        const copies = await retry(
          () => readManifests(hostForSpec(hostOf, place), file.clusterId),
          (result) => !result.ok,
          { timeoutMs: MANAGED_LIMITS.copyRetryMs, intervalMs: MANAGED_LIMITS.changedObserveEveryMs },
        )
        return copies.ok ? { place, ...copies.value } : null
      }),
    )
    if (specs.length > 0 && responses.length >= majority(specs.length) && responses.every(({ isThere }) => !isThere))
      return 'removed'
    const isNewer = ({ revision = 0 }: { readonly revision?: number }): boolean => revision > (file.revision ?? 0)
    for (const { place, copies } of responses) {
      if (!copies.some(isNewer)) continue
      const found = await findAdoptable(place, file.clusterId, hostOf, (_place, read) =>
        withTimeoutOr<ManifestLookup | null>(read(), MANAGED_LIMITS.claimTimeoutMs, null),
      )
      // A host can write any manifest, but only a console has the CA key.
      if (
        found.ok &&
        isNewer(found.value.file) &&
        found.value.secrets[AUTHORITY_FILE] === (await home.readPrivate(AUTHORITY_FILE))
      )
        return found.value
    }
    return null
  }

  /** Resolves once every host has the latest manifest or has proved unreachable. */
  async flushed(): Promise<void> {
    await Promise.all(this.writing.values())
  }

  private async writePending(host: Host, folder: string): Promise<void> {
    for (let text = this.pending.get(host); text !== undefined; text = this.pending.get(host)) {
      this.pending.delete(host)
      const written = await host.folder(folder).write(MANIFEST_FILE, text)
      if (!written.ok)
        this.options.log.warn(
          `${host.name} has no copy of the manifest that another console needs to adopt ${folder}: ${written.error.message}`,
        )
    }
    this.writing.delete(host)
  }
}

/** Returns the results received once a majority has arrived and the rest have had a grace period. */
export function awaitMajority<Value>(requests: readonly Promise<Value | null>[]): Promise<readonly Value[]> {
  const results: Value[] = []
  let settled = 0
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      resolve([...results])
    }
    let timer = setTimeout(end, MANAGED_LIMITS.copyTimeoutMs)
    if (requests.length === 0) end()
    for (const request of requests)
      void request.then((value) => {
        settled += 1
        if (value !== null && results.push(value) === majority(requests.length)) {
          clearTimeout(timer)
          timer = setTimeout(end, MANAGED_LIMITS.copyGraceMs)
        }
        if (settled === requests.length) end()
      })
  })
}

type ManifestLookup = Result<{ readonly isThere: boolean; readonly copies: readonly Manifest[] }, HostCode>

/** Reads the manifests on an additional host. May prepare the route first, or abort and return null. */
export type HostVisitor = (place: HostSpec, read: () => Promise<ManifestLookup>) => Promise<ManifestLookup | null>

/**
 * Finds and decrypts a cluster's manifest, starting from one host. If `name` is null, the host must have exactly one
 * cluster.
 */
export async function findAdoptable(
  place: HostSpec,
  name: string | null,
  hostOf: HostOf,
  visit: HostVisitor = (_place, read) => read(),
): Promise<Result<AdoptableCluster, AdoptCode>> {
  const lookup = await readManifests(hostForSpec(hostOf, place))
  if (!lookup.ok) return lookup
  const names = lookup.value.copies.map((copy) => copy.name).join(', ')
  const [chosen, another] =
    name === null ? lookup.value.copies : filterByName(lookup.value.copies, name, (copy) => [copy.name, copy.clusterId])
  if (chosen === undefined)
    return fail(
      'not-found',
      name === null
        ? t`There is no cluster to adopt on ${place.name}.`
        : t`There is no cluster called ${name} to adopt on ${place.name}.`,
      names === '' ? t`Specify a host that runs one of the cluster’s members.` : t`Available clusters: ${names}.`,
    )
  if (another !== undefined)
    return fail('name-needed', t`There are several clusters on ${place.name}: ${names}.`, t`Specify which one.`)
  // A single host must not be able to redirect the console to another host.
  const shares = chosen.hosts.length > 1 || chosen.hosts[0]?.name === place.name ? [chosen.part] : []
  const missing: Text[] = []
  const config = place.config === undefined ? {} : { config: place.config }
  await Promise.all(
    chosen.hosts
      .filter((host) => host.name !== place.name)
      .map(async (host) => {
        const other = { ...host, ...config }
        const copies = await visit(other, () => readManifests(hostForSpec(hostOf, other), chosen.clusterId))
        // Accept only the first host's ciphertext, so that no other host can substitute its own cluster.
        const same = copies?.ok ? copies.value.copies.find(({ sealed }) => sealed === chosen.sealed) : undefined
        if (same === undefined)
          missing.push(
            copies === null
              ? t`${host.name} did not respond in time`
              : copies.ok
                ? t`${host.name} has a different manifest`
                : textOf(copies.error, 'message'),
          )
        else shares.push(same.part)
      }),
  )
  const opened = await decryptManifest(chosen, shares)
  if (isTranslations(opened))
    return fail('not-a-sandbox', opened, t`Adopt the cluster with a newer console. Nothing was changed.`)
  if (opened !== null) return ok({ ...opened, file: withSshConfig(opened.file, place.config) })
  return fail(
    'too-few-hosts',
    t`Adopting ${chosen.name} requires at least ${majority(chosen.hosts.length)} of its ${chosen.hosts.length} hosts: ${missing.length > 0 ? listed(missing, 'clauses') : t`their manifests do not match`}.`,
    joined(
      bySurface(
        'Try `quorate ssh-debug HOST` for those that are unreachable.',
        t`Check the unreachable hosts on the Hosts page.`,
      ),
      t`If other hosts have a different manifest, ${place.name} may no longer be part of the cluster: specify one of those hosts.`,
    ),
  )
}

/** Saves an adopted cluster's file and secrets to its local folder. */
export async function saveAdopted(
  home: Folder,
  { file, secrets }: AdoptableCluster,
): Promise<Result<ClusterFile, HostCode>> {
  for (const [secret, text] of Object.entries(secrets)) {
    const written = await home.write(secret, text)
    if (!written.ok) return written
  }
  const written = await writeClusterFile(home, file)
  return written.ok ? ok(file) : written
}

/** Reads the manifests on a host, restricted to `clusterId` if given. */
async function readManifests(host: Host, clusterId?: string): Promise<ManifestLookup> {
  const folders = await host.folders()
  if (!folders.ok) return folders
  const wanted = folders.value.filter((folder) => clusterId === undefined || folder === clusterId)
  const texts = await Promise.all(wanted.map((folder) => host.folder(folder).readPrivate(MANIFEST_FILE)))
  return ok({ isThere: wanted.length > 0, copies: texts.flatMap((text) => parseManifest(text) ?? []) })
}

function parseManifest(text: string | null): Manifest | null {
  const parsed = v.safeParse(manifestSchema, parseJson(text))
  return parsed.success ? parsed.output : null
}

/**
 * Decrypts a manifest, trying each majority of the shares in case a host has altered its own. Returns a message for a
 * cluster of an unknown kind.
 */
async function decryptManifest(
  { hosts, sealed, clusterId: id }: Manifest,
  shares: readonly string[],
): Promise<AdoptableCluster | Translations | null> {
  const needed = majority(hosts.length)
  for (const subset of combinations(
    shares.map((part) => Buffer.from(part, 'base64')),
    needed,
  )) {
    const key =
      needed === 1 ? subset[0] : await combine(subset.map((part) => new Uint8Array(part))).catch(() => undefined)
    const text = key?.length === KEY_BYTES ? unseal(key, sealed) : null
    if (text === null) continue
    const { file, secrets } = (parseJson(text) ?? {}) as { file: unknown; secrets: unknown }
    const [found, known] = [parseClusterFile(file), v.safeParse(secretsSchema, secrets)]
    // The console may connect only to hosts that were queried.
    const isValid =
      found?.clusterId === id &&
      mayHaveManifests(found) &&
      remoteHostsOf(found).every((place) => hosts.some(({ name }) => name === place.name))
    return isValid && known.success
      ? { file: { ...found, ...(found.unreached && { unreached: [] }) }, secrets: known.output }
      : unknownKindMessage(file)
  }
  return null
}

/** Yields every combination of `count` items. */
function* combinations<Item>(all: readonly Item[], count: number): Generator<readonly Item[]> {
  if (count === 0) yield []
  else
    for (const [i, item] of all.entries())
      for (const rest of combinations(all.slice(i + 1), count - 1)) yield [item, ...rest]
}

/** Replaces each host's SSH configuration with this console's. */
export function withSshConfig(file: ClusterFile, config: string | undefined): ClusterFile {
  const moved = <Member extends { readonly host?: HostSpec }>(member: Member): Member => {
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
