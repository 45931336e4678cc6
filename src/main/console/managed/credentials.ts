/**
 * Certificates that authenticate a cluster's members and clients, and the signing keys of a PBFT cluster. The CA key
 * and the client credentials stay in the cluster's folder on the console's machine; no member gets them. Missing or
 * unusable credentials, as in a cluster from an earlier version, are issued at cluster start. Signing keys are
 * generated once, at creation, because peers identify a member by its key.
 */
import { t, type Result } from '#core/base'
import { fail, ok, present } from '#core/base'
import { KEY_FILE, newAuthority, parseCredentials, readAuthority, type Authority } from '#trust/credentials'
import type { Folder, HostCode } from '../hosts'

export const AUTHORITY_FILE = 'authority.pem'
/** Stored in each member's folder, and in the cluster's folder for clients. */
export const CREDENTIALS_FILE = 'credentials.json'
/** PBFT: stored in each member's folder. */
export const SIGNING_KEY_FILE = 'signing-key.pem'
/** PBFT: stored in the cluster's folder. */
export const CLIENT_KEY_FILE = 'client-key.pem'
/** All clients of a cluster share one identity, as they share its data. */
const CLIENTS = 'clients'

export interface MemberFolder {
  readonly nodeId: string
  readonly folder: Folder
}

/**
 * Ensures that all members and clients have credentials from the same CA. For a cluster with no running members. `home`
 * is the cluster's folder.
 */
export async function ensureCredentials(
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

/** Issues credentials to a node joining running members, which requires their existing CA. */
export async function ensureMemberCredentials(
  home: Folder,
  clusterId: string,
  member: MemberFolder,
): Promise<Result<null, HostCode>> {
  const authority = await findAuthority(home)
  if (authority !== null) return certify(authority, clusterId, 'peer', member)
  return fail(
    'start-failed',
    t`The cluster's certificate authority (${AUTHORITY_FILE}) is missing or cannot be used.`,
    t`Stop the whole cluster and start it again to generate new keys.`,
  )
}

export async function findAuthority(home: Folder): Promise<Authority | null> {
  const text = await home.readPrivate(AUTHORITY_FILE)
  return text === null ? null : readAuthority(text)
}

/**
 * Issues credentials to a load generator on a remote host. Its own key is generated there; the PBFT client signing key
 * is shared and is copied.
 */
export async function ensureLoadCredentials(
  home: Folder,
  clusterId: string,
  folder: Folder,
): Promise<Result<null, HostCode>> {
  const authority = await findAuthority(home)
  if (authority === null)
    return fail(
      'start-failed',
      t`The cluster's certificate authority (${AUTHORITY_FILE}) is missing or cannot be used.`,
      t`Stop the whole cluster and start it again to generate new keys.`,
    )
  const signingKey = await home.readPrivate(CLIENT_KEY_FILE)
  const written = signingKey === null ? ok(null) : await folder.write(CLIENT_KEY_FILE, signingKey)
  return written.ok ? certify(authority, clusterId, 'client', { nodeId: CLIENTS, folder }) : written
}

/**
 * Issues a certificate. The private key is generated on the host that uses it and never leaves; only the public key is
 * sent here.
 */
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

/** Issues the client credentials as one self-contained file that users can copy to their applications. */
async function issueToClients(authority: Authority, clusterId: string, home: Folder): Promise<Result<null, HostCode>> {
  const text = await home.readPrivate(CREDENTIALS_FILE)
  const found = text === null ? null : parseCredentials(text)
  const isValid =
    found?.ok === true &&
    found.value.clusterId === clusterId &&
    found.value.kind === 'client' &&
    found.value.name === CLIENTS &&
    authority.hasIssued(found.value)
  return isValid
    ? ok(null)
    : home.write(CREDENTIALS_FILE, authority.issue({ clusterId, kind: 'client', name: CLIENTS }))
}

export interface PublicKeys {
  /** SPKI (RFC 8410), base64. */
  readonly publicKeys: { readonly nodeId: string; readonly key: string }[]
  readonly clientKey: string
}

/** Generates a key pair for each member, and one shared by the clients. */
export async function generateSigningKeys(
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

/** Restricts key files that other users could read, and returns their paths, since the keys may have been copied. */
export async function protectSigningKeys(home: Folder, members: readonly MemberFolder[]): Promise<readonly string[]> {
  const exposed: string[] = []
  for (const [folder, file] of [
    [home, CLIENT_KEY_FILE] as const,
    ...members.map((member) => [member.folder, SIGNING_KEY_FILE] as const),
  ]) {
    const found = await folder.protect(file)
    if (found.ok && found.value === 'open') exposed.push(folder.path(file))
  }
  return exposed
}
