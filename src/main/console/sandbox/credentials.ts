/**
 * What the members and clients of a cluster prove with who they are, and the keys that a PBFT cluster signs with. The
 * authority's own key and what the clients use stay in the cluster's folder on the console's machine: no member gets
 * them. Credentials that are missing or cannot be used, as in a cluster of an earlier version, are made as the cluster
 * starts. Signing keys are made once, as it is created: the others know a member by its key.
 */
import type { Result } from '../../../core/base'
import { fail, ok, present } from '../../../core/base'
import { KEY_FILE, newAuthority, parseCredentials, readAuthority, type Authority } from '../../../runtime/trust'
import type { Folder, HostCode } from '../hosts'

export const AUTHORITY_FILE = 'authority.pem'
/** In the folder of a member, and for the clients in that of the cluster. */
export const CREDENTIALS_FILE = 'credentials.json'
/** PBFT: in the folder of a member. */
export const SIGNING_KEY_FILE = 'signing-key.pem'
/** PBFT: in the folder of the cluster. */
export const CLIENT_KEY_FILE = 'client-key.pem'
/** The clients of a cluster share their credentials, as they share what the cluster holds. */
const CLIENTS = 'clients'

export interface MemberFolder {
  readonly nodeId: string
  readonly folder: Folder
}

/**
 * For a cluster none of whose members runs: all get credentials that belong together. `home` is the cluster's own
 * folder.
 */
export async function makeCredentials(
  home: Folder,
  clusterId: string,
  members: readonly MemberFolder[],
): Promise<Result<null, HostCode>> {
  let authority = await findAuthority(home)
  if (authority === null) {
    const made = newAuthority()
    const written = await home.write(AUTHORITY_FILE, made)
    if (!written.ok) return written
    authority = present(readAuthority(made), 'what was just made can be read')
  }
  const issued = await Promise.all([
    issueToClients(authority, clusterId, home),
    ...members.map((member) => certify(authority, clusterId, 'peer', member)),
  ])
  return issued.find((each) => !each.ok) ?? ok(null)
}

/** For a node that joins members that run: the authority has to be theirs. */
export async function makeMemberCredentials(
  home: Folder,
  clusterId: string,
  member: MemberFolder,
): Promise<Result<null, HostCode>> {
  const authority = await findAuthority(home)
  if (authority !== null) return certify(authority, clusterId, 'peer', member)
  return fail(
    'start-failed',
    `The cluster's authority (${AUTHORITY_FILE}) is missing or cannot be used.`,
    'Stop the whole cluster and start it again: new keys are made then.',
  )
}

export async function findAuthority(home: Folder): Promise<Authority | null> {
  const text = await home.readPrivate(AUTHORITY_FILE)
  return text === null ? null : readAuthority(text)
}

/**
 * For a load generator on another host. Its own key is made there; the one that clients of PBFT sign with is theirs
 * together.
 */
export async function makeLoadCredentials(
  home: Folder,
  clusterId: string,
  folder: Folder,
): Promise<Result<null, HostCode>> {
  const authority = await findAuthority(home)
  if (authority === null)
    return fail(
      'start-failed',
      `The cluster's authority (${AUTHORITY_FILE}) is missing or cannot be used.`,
      'Stop the whole cluster and start it again: new keys are made then.',
    )
  const signingKey = await home.readPrivate(CLIENT_KEY_FILE)
  const written = signingKey === null ? ok(null) : await folder.write(CLIENT_KEY_FILE, signingKey)
  return written.ok ? certify(authority, clusterId, 'client', { nodeId: CLIENTS, folder }) : written
}

/** The key is made where it is used and never leaves that host. Only its public half comes here. */
async function certify(
  authority: Authority,
  clusterId: string,
  kind: 'peer' | 'client',
  { nodeId: name, folder }: MemberFolder,
): Promise<Result<null, HostCode>> {
  const key = await folder.makeKey(KEY_FILE, 'p256')
  if (!key.ok) return key
  const found = await folder.readPrivate(CREDENTIALS_FILE)
  if (found !== null && authority.hasCertified(found, { clusterId, kind, name }, key.value)) return ok(null)
  return folder.write(CREDENTIALS_FILE, authority.certify({ clusterId, kind, name }, key.value))
}

/** One file holds all that a client needs, so that people can take it to where their programs are. */
async function issueToClients(authority: Authority, clusterId: string, home: Folder): Promise<Result<null, HostCode>> {
  const text = await home.readPrivate(CREDENTIALS_FILE)
  const found = text === null ? null : parseCredentials(text)
  const isTheirs =
    found?.ok === true &&
    found.value.clusterId === clusterId &&
    found.value.kind === 'client' &&
    found.value.name === CLIENTS &&
    authority.hasIssued(found.value)
  return isTheirs
    ? ok(null)
    : home.write(CREDENTIALS_FILE, authority.issue({ clusterId, kind: 'client', name: CLIENTS }))
}

export interface PublicKeys {
  /** SPKI (RFC 8410), base64. */
  readonly publicKeys: { readonly nodeId: string; readonly key: string }[]
  readonly clientKey: string
}

/** Makes the key pair of each member, and the one that the clients share. */
export async function makeSigningKeys(
  home: Folder,
  members: readonly MemberFolder[],
): Promise<Result<PublicKeys, HostCode>> {
  const publicKeys: PublicKeys['publicKeys'] = []
  for (const { nodeId, folder } of members) {
    const made = await folder.makeKey(SIGNING_KEY_FILE, 'ed25519')
    if (!made.ok) return made
    publicKeys.push({ nodeId, key: made.value })
  }
  const clients = await home.makeKey(CLIENT_KEY_FILE, 'ed25519')
  return clients.ok ? ok({ publicKeys, clientKey: clients.value }) : clients
}

/**
 * Closes key files that others than their owner may read, and returns their paths: somebody may have copied the keys.
 */
export async function closeSigningKeys(home: Folder, members: readonly MemberFolder[]): Promise<readonly string[]> {
  const open: string[] = []
  for (const [folder, file] of [
    [home, CLIENT_KEY_FILE] as const,
    ...members.map((member) => [member.folder, SIGNING_KEY_FILE] as const),
  ]) {
    const found = await folder.protect(file)
    if (found.ok && found.value === 'open') open.push(folder.path(file))
  }
  return open
}
