/** The keys offered to a host, in OpenSSH's order: configured keys first, and agent keys before key files. */
import { stat } from 'node:fs/promises'
import ssh2, { type KnownPublicKeys, type ParsedKey, type SignCallback, type SigningRequestOptions } from 'ssh2'
import { t, TextError, textOf, type Text } from '#core/base'
import { readTextFile } from '../../text-file'
import type { Prompter } from '../connection'
import { SSH_LIMITS } from '../limits'
import type { HostSettings } from '../settings'
import { listAgentKeys, type AgentKey } from './agent'
import { readPrivateKey, type KeyProblem } from './private-key'

/** Node detects only some of this package's named exports. */
const { BaseAgent, OpenSSHAgent, utils } = ssh2

interface Key {
  /** Display name. */
  readonly name: string
  readonly publicKey: ParsedKey
  /** Called once the server has accepted the public key. Only then is the user prompted for a passphrase. */
  readonly sign: (data: Buffer, options: SigningRequestOptions, done: SignCallback) => void
}

/** Presents one key to ssh2 as an agent. */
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

export interface KeyOffer {
  readonly keys: readonly OfferedKey[]
  /** Describes another key for this host that only the system's `ssh` can use. Null if there is none. */
  readonly onlySsh: Text | null
}

/** Called for each unusable key file. */
export type SkippedKeyListener = (reason: Text, isMissing?: boolean) => void

export async function offeredKeys(
  settings: HostSettings,
  prompter: Prompter,
  onSkipped: SkippedKeyListener,
): Promise<KeyOffer> {
  const files: Key[] = []
  let foreign: Text | null = null
  for (const file of settings.identityFiles) {
    const key = await loadIdentityFile(file, settings.name, prompter, onSkipped)
    if (key === 'foreign') foreign ??= t`the format of the key ${file}`
    else if (key !== null) files.push(key)
  }
  const { identityAgent: agent, identitiesOnly } = settings
  const agentKeys = agent === null ? [] : await listAgentKeys(agent)
  // A public key without its private key, next to an IdentityFile or given as one, selects a key that only the agent
  // holds.
  const named = (
    await Promise.all(settings.identityFiles.map((file) => readKeyFile(file.endsWith('.pub') ? file : `${file}.pub`)))
  ).map((text) => text?.toString('latin1') ?? '')
  const isNamed = ({ publicKey }: AgentKey): boolean =>
    named.some((text) => text.includes(publicKey.toString('base64'))) || files.some((key) => isSame(key, publicKey))
  const usable = [...agentKeys.filter(isNamed), ...(identitiesOnly ? [] : agentKeys.filter((key) => !isNamed(key)))]
  const fileOnlyKeys = files.filter((key) => !agentKeys.some(({ publicKey }) => isSame(key, publicKey)))
  const keys = [...usable.flatMap((key) => toAgentSigner(agent ?? '', key)), ...fileOnlyKeys].slice(
    0,
    SSH_LIMITS.keysOfferedMax,
  )
  return {
    keys: keys.map((key) => new OfferedKey(key)),
    onlySsh: usable.map(systemSshReason).find((what) => what !== null) ?? foreign,
  }
}

const isSame = (key: Key, publicKey: Buffer): boolean => key.publicKey.getPublicSSH().equals(publicKey)

/** Returns an empty list if ssh2 cannot use the key. */
function toAgentSigner(socket: string, { publicKey, comment }: AgentKey): readonly Key[] {
  const key = tryParseKey(publicKey)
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

function systemSshReason({ publicKey, comment }: AgentKey): Text | null {
  const type = publicKey.subarray(4, 4 + publicKey.readUInt32BE(0)).toString('latin1')
  if (/-cert-v\d+@/.test(type)) return t`a certificate in the agent (${comment})`
  return type.startsWith('sk-') ? t`a security key in the agent (${comment})` : null
}

/** The comment of a key may be in any encoding. */
const KEY_FILE = { bytesMax: SSH_LIMITS.keyFileBytesMax, isLenient: true }

async function readKeyFile(file: string): Promise<Buffer | null> {
  const text = await readTextFile(file, KEY_FILE)
  return text.ok ? Buffer.from(text.value) : null
}

const tryParseKey = (content: Buffer): ParsedKey | null => {
  const key = utils.parseKey(content)
  return key instanceof Error ? null : key
}

/** OpenSSH tries these files if the configuration names none. Most of them do not exist. */
const DEFAULT_IDENTITY_FILE = /[\\/]\.ssh[\\/]id_(rsa|dsa|xmss|ecdsa|ecdsa_sk|ed25519|ed25519_sk)$/

/** Returns null if the file has no usable private key, or 'foreign' if only the system's `ssh` can read it. */
async function loadIdentityFile(
  file: string,
  host: string,
  prompter: Prompter,
  onSkipped: SkippedKeyListener,
): Promise<Key | 'foreign' | null> {
  if (file.endsWith('.pub')) return null
  const found = await stat(file).catch(() => null)
  if (found === null)
    return (
      DEFAULT_IDENTITY_FILE.test(file) ||
        (await readKeyFile(`${file}.pub`)) !== null ||
        onSkipped(t`${file} does not exist.`, true),
      null
    )
  if (found.size > SSH_LIMITS.keyFileBytesMax) return (onSkipped(t`${file} is too large to be a key file.`), null)
  if (process.platform !== 'win32' && (found.mode & 0o077) !== 0)
    return (onSkipped(t`${file} can be read by users other than its owner. Run: chmod 600 ${file}`), null)
  const text = await readTextFile(file, KEY_FILE)
  if (!text.ok) return (onSkipped(textOf(text.error, 'message')), null)
  const content = Buffer.from(text.value)
  let key = readPrivateKey(content)
  const open = async (): Promise<ParsedKey | KeyProblem> =>
    (key = key === 'locked' ? await decryptKey(content, file, host, prompter) : key)
  const publicKey = key === 'locked' ? tryParseKey((await readKeyFile(`${file}.pub`)) ?? Buffer.alloc(0)) : null
  const offeredKey = publicKey ?? (await open())
  if (typeof offeredKey === 'string')
    return (
      onSkipped(t`${file} could not be opened: ${PROBLEMS[offeredKey]}.`), offeredKey === 'foreign' ? offeredKey : null
    )
  return {
    name: file,
    publicKey: offeredKey,
    sign: (data, { hash }, done) =>
      void open().then((opened) => {
        if (typeof opened === 'string') return done(new TextError(PROBLEMS[opened]))
        const signature: unknown = opened.sign(data, hash)
        if (Buffer.isBuffer(signature)) done(null, signature)
        else done(new TextError(t`it contains no private key`))
      }, done),
  }
}

const PROBLEMS: Readonly<Record<KeyProblem, Text>> = {
  locked: t`its passphrase was not given`,
  foreign: t`only the system's ssh can read its format`,
  'no-key': t`it contains no key`,
}

async function decryptKey(
  content: Buffer,
  file: string,
  host: string,
  prompter: Prompter,
): Promise<ParsedKey | KeyProblem> {
  for (let tries = 0; tries < SSH_LIMITS.secretTriesMax; tries += 1) {
    const passphrase = await prompter.secret({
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
