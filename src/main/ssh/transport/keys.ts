/**
 * The keys that are offered to a host, in the order of OpenSSH: those of the configuration first, and the agent's
 * before those in files.
 */
import { readFile, stat } from 'node:fs/promises'
import ssh2, { type KnownPublicKeys, type ParsedKey, type SignCallback, type SigningRequestOptions } from 'ssh2'
import type { Questions } from '../connection'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import { heldKeys, type HeldKey } from './agent'
import { readPrivateKey, type KeyProblem } from './private-key'

/** Node finds only some of the names that this package exports. */
const { BaseAgent, OpenSSHAgent, utils } = ssh2

interface Key {
  /** What people know it by. */
  readonly name: string
  readonly publicKey: ParsedKey
  /** Called once the server has accepted the public key. Only now is a passphrase asked for. */
  readonly sign: (data: Buffer, options: SigningRequestOptions, done: SignCallback) => void
}

/** One key in the form in which ssh2 asks an agent for it. */
export class OfferedKey extends BaseAgent<ParsedKey> {
  readonly name: string
  private readonly key: Key

  constructor(key: Key) {
    super()
    this.name = key.name
    this.key = key
  }

  override getIdentities(done: (error: Error | undefined, keys?: KnownPublicKeys<ParsedKey>) => void): void {
    done(undefined, [this.key.publicKey])
  }

  override sign(
    _key: ParsedKey,
    data: Buffer,
    options: SigningRequestOptions | SignCallback,
    done?: SignCallback,
  ): void {
    if (typeof options === 'function') this.key.sign(data, {}, options)
    else if (done !== undefined) this.key.sign(data, options, done)
  }
}

export interface Offer {
  readonly keys: readonly OfferedKey[]
  /** A further key for this host that only the system's `ssh` can use; null: nothing. */
  readonly onlySsh: string | null
}

/** Hears of each key file that cannot be used. */
export type Skipped = (why: string, isMissing?: boolean) => void

export async function offeredKeys(settings: HostSettings, questions: Questions, skipped: Skipped): Promise<Offer> {
  const files: Key[] = []
  let foreign: string | null = null
  for (const file of settings.identityFiles) {
    const key = await keyInFile(file, settings.name, questions, skipped)
    if (key === 'foreign') foreign ??= `the format of the key ${file}`
    else if (key !== null) files.push(key)
  }
  const { identityAgent: agent, identitiesOnly } = settings
  const held = agent === null ? [] : await heldKeys(agent)
  // A public key alone, beside its IdentityFile or as one, names a key that only the agent has.
  const named = (
    await Promise.all(settings.identityFiles.map((file) => readKeyFile(file.endsWith('.pub') ? file : `${file}.pub`)))
  ).map((text) => text?.toString('latin1') ?? '')
  const isNamed = ({ publicKey }: HeldKey): boolean =>
    named.some((text) => text.includes(publicKey.toString('base64'))) || files.some((key) => isSame(key, publicKey))
  const usable = [...held.filter(isNamed), ...(identitiesOnly ? [] : held.filter((key) => !isNamed(key)))]
  const alone = files.filter((key) => !held.some(({ publicKey }) => isSame(key, publicKey)))
  const keys = [...usable.flatMap((key) => inAgent(agent ?? '', key)), ...alone].slice(0, SSH_LIMITS.keysOfferedMax)
  return {
    keys: keys.map((key) => new OfferedKey(key)),
    onlySsh: usable.map(onlySshHas).find((what) => what !== null) ?? foreign,
  }
}

const isSame = (key: Key, publicKey: Buffer): boolean => key.publicKey.getPublicSSH().equals(publicKey)

/** Nothing if ssh2 cannot use the key. */
function inAgent(socket: string, { publicKey, comment }: HeldKey): readonly Key[] {
  const key = parsed(publicKey)
  return key === null
    ? []
    : [
        {
          name: `${comment || key.type} (agent)`,
          publicKey: key,
          sign: (data, options, done) => void new OpenSSHAgent(socket).sign(key, data, options, done),
        },
      ]
}

function onlySshHas({ publicKey, comment }: HeldKey): string | null {
  const type = publicKey.subarray(4, 4 + publicKey.readUInt32BE(0)).toString('latin1')
  if (/-cert-v\d+@/.test(type)) return `a certificate in the agent (${comment})`
  return type.startsWith('sk-') ? `a security key in the agent (${comment})` : null
}

async function readKeyFile(file: string): Promise<Buffer | null> {
  const found = await stat(file).catch(() => null)
  return found === null || found.size > SSH_LIMITS.keyFileBytesMax ? null : readFile(file).catch(() => null)
}

const parsed = (content: Buffer): ParsedKey | null => {
  const key = utils.parseKey(content)
  return key instanceof Error ? null : key
}

/** OpenSSH tries these where the configuration names no file. Most of them do not exist. */
const USUAL_FILE = /[\\/]\.ssh[\\/]id_(rsa|dsa|xmss|ecdsa|ecdsa_sk|ed25519|ed25519_sk)$/

/** Null if there is no private key that can be used; 'foreign' if only the system's `ssh` can read it. */
async function keyInFile(
  file: string,
  host: string,
  questions: Questions,
  skipped: Skipped,
): Promise<Key | 'foreign' | null> {
  if (file.endsWith('.pub')) return null
  const found = await stat(file).catch(() => null)
  if (found === null)
    return (
      USUAL_FILE.test(file) || (await readKeyFile(`${file}.pub`)) !== null || skipped(`${file} does not exist.`, true),
      null
    )
  if (found.size > SSH_LIMITS.keyFileBytesMax) return (skipped(`${file} is too large for a key.`), null)
  if (process.platform !== 'win32' && (found.mode & 0o077) !== 0)
    return (skipped(`${file} can be read by others than its owner. Run: chmod 600 ${file}`), null)
  const content = await readFile(file).catch(() => null)
  if (content === null) return (skipped(`${file} cannot be read.`), null)
  let key = readPrivateKey(content)
  const open = async (): Promise<ParsedKey | KeyProblem> =>
    (key = key === 'locked' ? await unlocked(content, file, host, questions) : key)
  const publicKey = key === 'locked' ? parsed((await readKeyFile(`${file}.pub`)) ?? Buffer.alloc(0)) : null
  const shown = publicKey ?? (await open())
  if (typeof shown === 'string')
    return (skipped(`${file} could not be opened: ${PROBLEMS[shown]}.`), shown === 'foreign' ? shown : null)
  return {
    name: file,
    publicKey: shown,
    sign: (data, { hash }, done) =>
      void open().then((opened) => {
        if (typeof opened === 'string') return done(new Error(PROBLEMS[opened]))
        const signature: unknown = opened.sign(data, hash)
        if (Buffer.isBuffer(signature)) done(null, signature)
        else done(new Error('it holds no private key'))
      }, done),
  }
}

const PROBLEMS: Readonly<Record<KeyProblem, string>> = {
  locked: 'its passphrase was not given',
  foreign: "only the system's ssh reads its format",
  'no-key': 'it holds no key',
}

async function unlocked(
  content: Buffer,
  file: string,
  host: string,
  questions: Questions,
): Promise<ParsedKey | KeyProblem> {
  for (let tries = 0; tries < SSH_LIMITS.secretTriesMax; tries += 1) {
    const passphrase = await questions.secret({
      kind: 'passphrase',
      host,
      text: file,
      isVisible: false,
      isRepeated: tries > 0,
    })
    if (passphrase === null) break
    const key = readPrivateKey(content, passphrase)
    if (key !== 'locked') return key
  }
  return 'locked'
}
