/** Generates random known_hosts files, as left by users, OpenSSH and corruption. */
import { present, type Random } from '#core/base'
import { hashName } from './hashed-names'
import { fieldsOf } from './keys'
import { knownHostsName, type HostEndpoint } from './names'
import PAIRS from './test-keys.json'

/** A key pair of a server. */
export interface ServerKey {
  /** In OpenSSH format, as ssh2's server expects it. */
  readonly privateKey: string
  /** In known_hosts format: `ssh-ed25519 AAAA...`. */
  readonly text: string
  /** In the format that ssh2's client provides. */
  readonly key: Buffer
}

/** Returns fixed keys, so that a seed decides a test: two of ssh-ed25519, one of ecdsa-sha2-nistp256, one of ssh-rsa. */
export function makeServerKeys(): readonly [ServerKey, ServerKey, ServerKey, ServerKey] {
  const read = (index: number): ServerKey => {
    const pair = present(PAIRS[index], 'there are four keys')
    const text = pair.public.trim()
    return { privateKey: pair.private, text, key: Buffer.from(text.split(' ')[1] as string, 'base64') }
  }
  return [read(0), read(1), read(2), read(3)]
}

/** Returns the key with its last field changed, in a well-formed message. */
export function withLastField(key: Buffer, change: (field: Buffer) => Buffer): Buffer {
  const last = present(fieldsOf(key)?.at(-1), 'a key has fields')
  const [changed, length] = [change(last), Buffer.alloc(4)]
  length.writeUInt32BE(changed.length)
  return Buffer.concat([key.subarray(0, -last.length - 4), length, changed])
}

/** The hosts that appear in generated files. */
export const HOST_ENDPOINTS: readonly HostEndpoint[] = [
  'db1',
  'db2.example.org',
  'web.example.org',
  '10.0.0.5',
  '::1',
].flatMap((address) => [22, 2222].map((port) => ({ address, port, hostKeyAlias: null })))

export const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.integer(0, items.length)] as Item

/** Returns the text of a file with some of these keys. */
export function generateKnownHosts(random: Random, keys: readonly ServerKey[]): string {
  const lines = Array.from({ length: random.integer(1, 12) }, () =>
    (random.next() < 0.2 ? generateNoise : generateLine)(random, pick(random, keys).text),
  )
  return lines.join(pick(random, ['\n', '\n', '\r\n'])) + pick(random, ['\n', ''])
}

function generateLine(random: Random, key: string): string {
  const marker = pick(random, ['', '', '', '', '@revoked ', '@cert-authority  '])
  const space = pick(random, [' ', ' ', '\t', '  \t'])
  return (
    pick(random, ['', '', '  ']) +
    marker +
    generateNames(random) +
    space +
    key +
    pick(random, ['', '', ' root@db1', '\t# a comment'])
  )
}

const generateSalt = (random: Random): Buffer<ArrayBuffer> =>
  Buffer.from(Array.from({ length: 20 }, () => random.integer(0, 256)))

function generateNames(random: Random): string {
  if (random.next() < 0.3) return hashName(knownHostsName(pick(random, HOST_ENDPOINTS)), generateSalt(random))
  return Array.from({ length: random.integer(1, 4) }, () => generatePattern(random)).join(',')
}

function generatePattern(random: Random): string {
  const name = knownHostsName(pick(random, HOST_ENDPOINTS))
  const from = random.integer(0, name.length)
  const to = random.integer(from, name.length + 1)
  const pattern = pick(random, [
    name,
    name,
    name.toUpperCase(),
    '*',
    '*.example.org',
    '[*]:2222',
    `${name.slice(0, from)}*${name.slice(to)}`,
    `${name.slice(0, from)}?${name.slice(from + 1)}`,
    `*${name.slice(from, to)}*`,
  ])
  return pick(random, ['', '', '', '!']) + pattern
}

/** Returns a line that OpenSSH skips, or a near miss of one. */
function generateNoise(random: Random, key: string): string {
  const [type = '', base64 = ''] = key.split(' ')
  const name = knownHostsName(pick(random, HOST_ENDPOINTS))
  const hash = hashName(name, generateSalt(random))
  const bytes = Buffer.from(base64, 'base64')
  return pick(random, [
    '',
    '  ',
    '# a comment',
    `#${name} ${type} ${base64}`,
    `${name} `,
    `${name} ${type}`,
    `${name} ${type} # ${base64}`,
    `${name} ${base64}`,
    `${name} ${type} ${base64.slice(0, random.integer(0, base64.length))}`,
    `${name} ${type} ${base64}=`,
    `${name} ${type} ${withLastField(bytes, (field) => field.subarray(0, -1)).toString('base64')}`,
    `${name} ${type} ${Buffer.concat([bytes, Buffer.alloc(4)]).toString('base64')}`,
    `${name} ssh-unknown ${base64}`,
    `${name} ssh-ed25519 ${base64}`,
    `${name} rsa-sha2-512 ${base64}`,
    `${name} 1024 35 123456789`,
    `@revoked @revoked ${name} ${type} ${base64}`,
    `@unknown ${name} ${type} ${base64}`,
    `@revoked ${type} ${base64}`,
    `${hash.slice(0, -2)} ${type} ${base64}`,
    `${hash},${name} ${type} ${base64}`,
    `|2${hash.slice(2)} ${type} ${base64}`,
  ])
}
