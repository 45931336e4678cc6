import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { Server } from 'ssh2'
import { describe, expect, it, test } from 'vitest'
import { seededRandom } from '#core/base'
import { temporaryFolder } from '#test/integration/support/folders'
import {
  generateKnownHosts,
  makeServerKeys,
  pick,
  withLastField,
  HOST_ENDPOINTS,
  type ServerKey,
} from './generated.fixture'
import { fingerprint, typeForAlgorithm } from './keys'
import { knownHostsName, type HostEndpoint } from './names'
import { parseKnownHosts } from './parse'
import { certificateAuthority, findKeys, hostKeyAlgorithms, checkHostKey, type KnownKeys } from './check-key'
import { installed } from '#test/integration/engines/support/servers'

const keys = makeServerKeys()
const [ed25519, otherEd25519, ecdsa, rsa] = keys
const db1 = { address: 'db1', port: 22, hostKeyAlias: null }
const find = (lines: readonly string[], place: HostEndpoint = db1): KnownKeys =>
  findKeys(parseKnownHosts(lines.join('\n'), 'known_hosts'), place)

describe('the key of a host', () => {
  it('is new, known, or changed, and then the known key is told', () => {
    expect(checkHostKey(find([`db2 ${ed25519.text}`]), ed25519.key)).toEqual({ kind: 'new' })
    expect(checkHostKey(find(['', `db1 ${ed25519.text}`]), ed25519.key)).toEqual({
      kind: 'known',
      file: 'known_hosts',
      line: 2,
    })
    const changed = {
      kind: 'changed',
      file: 'known_hosts',
      line: 1,
      type: 'ssh-ed25519',
      fingerprint: fingerprint(ed25519.key),
    }
    expect(checkHostKey(find([`db1 ${ed25519.text}`]), otherEd25519.key)).toEqual(changed)
    expect(checkHostKey(find([`db1 ${ed25519.text}`]), rsa.key)).toEqual(changed)
  })

  it('is new if the known one has 31 bytes, because OpenSSH skips that line', () => {
    const short = withLastField(otherEd25519.key, (field) => field.subarray(1)).toString('base64')
    expect(checkHostKey(find([`db1 ssh-ed25519 ${short}`]), ed25519.key)).toEqual({ kind: 'new' })
  })

  it('is revoked, whatever else the file says', () => {
    expect(checkHostKey(find([`db1 ${ed25519.text}`, `@revoked * ${ed25519.text}`]), ed25519.key)).toEqual({
      kind: 'revoked',
      file: 'known_hosts',
      line: 2,
    })
    expect(checkHostKey(find([`@revoked db1 ${ed25519.text}`], { ...db1, port: 2222 }), ed25519.key)).toMatchObject({
      kind: 'revoked',
    })
  })

  it('is looked up by its alias alone, if it has one', () => {
    const lines = [`db1 ${ed25519.text}`, `west ${ecdsa.text}`]
    expect(checkHostKey(find(lines, { address: 'db1', port: 2222, hostKeyAlias: 'West' }), ecdsa.key)).toMatchObject({
      kind: 'known',
      line: 2,
    })
  })

  it('is asked for by the types that are known, and never with SHA-1', () => {
    expect(hostKeyAlgorithms(find([`db1 ${rsa.text}`])).slice(0, 3)).toEqual([
      'rsa-sha2-512',
      'rsa-sha2-256',
      'ssh-ed25519',
    ])
    expect(hostKeyAlgorithms(find([`db1 ${rsa.text}`, `@revoked db1 ${rsa.text}`]))).toEqual(
      hostKeyAlgorithms(find([])),
    )
    expect(hostKeyAlgorithms(find([`db1 ${rsa.text}`, `db1 ${ed25519.text}`]))).toEqual(hostKeyAlgorithms(find([])))
    expect(hostKeyAlgorithms(find([`db1 ${rsa.text}`]))).not.toContain('ssh-rsa')
  })

  it('may be vouched for by a certificate authority', () => {
    const lines = [`db1 ${ed25519.text}`, `@cert-authority *.example.org ${ecdsa.text}`]
    expect(certificateAuthority(find(lines))).toBeNull()
    expect(certificateAuthority(find(lines, { ...db1, address: 'db1.example.org', port: 2222 }))).toEqual({
      file: 'known_hosts',
      line: 2,
    })
  })
})

const HOSTS = 30
const hasSsh = installed('openssh-client', 'ssh')

test.skipIf(!hasSsh)(
  `ssh asks ${HOSTS} drawn hosts for the same type of key, and says the same of the key`,
  async () => {
    const folder = temporaryFolder()
    const files = [path.join(folder, 'user'), path.join(folder, 'global')] as const
    for (let seed = 0; seed < HOSTS; seed += 1) {
      const random = seededRandom(seed)
      const texts = files.map(() => generateKnownHosts(random, keys))
      for (const [i, file] of files.entries()) writeFileSync(file, texts[i] as string)
      const place = pick(random, HOST_ENDPOINTS)
      const serverKeys = pick(random, [[ed25519], [ecdsa], [rsa], [ecdsa, rsa], [ed25519, ecdsa, rsa]])

      const known = findKeys(
        files.flatMap((file, i) => parseKnownHosts(texts[i] as string, file)),
        place,
      )
      const shown = hostKeyAlgorithms(known).flatMap((algorithm) =>
        serverKeys.filter((each) => each.text.startsWith(typeForAlgorithm(algorithm))),
      )[0] as ServerKey
      const verdict = checkHostKey(known, shown.key)
      const told = {
        shown: fingerprint(shown.key),
        kind: verdict.kind,
        at: verdict.kind === 'known' || verdict.kind === 'changed' ? `${verdict.file}:${verdict.line}` : null,
      }
      expect(told, `seed ${seed}: ${knownHostsName(place)} in\n${texts.join('\nand\n')}`).toEqual(
        await askSsh(place, serverKeys, files),
      )
    }
  },
)

/** Connects the real `ssh` to a server with these keys, and returns what it says of the key that it is shown. */
async function askSsh(
  place: HostEndpoint,
  serverKeys: readonly ServerKey[],
  [user, global]: readonly [string, string],
): Promise<unknown> {
  const options = [
    'ProxyCommand=-',
    'BatchMode=yes',
    'StrictHostKeyChecking=yes',
    `UserKnownHostsFile=${user}`,
    `GlobalKnownHostsFile=${global}`,
    'IdentityFile=none',
    'IdentityAgent=none',
  ]
  // With the proxy command `-`, ssh speaks to the server over its standard input and output.
  const ssh = spawn('ssh', [
    '-v',
    '-F',
    'none',
    ...options.flatMap((option) => ['-o', option]),
    '-p',
    String(place.port),
    '-l',
    'nobody',
    place.address,
  ])
  const server = new Server({ hostKeys: serverKeys.map(({ privateKey }) => privateKey) }, (client) => {
    client
      .on('error', () => undefined)
      .on('authentication', (login) => {
        login.reject()
      })
  })
  const channel = Duplex.from({ readable: ssh.stdout, writable: ssh.stdin }).on('error', () => undefined)
  server.injectSocket(channel as Parameters<Server['injectSocket']>[0])
  const output = await text(ssh.stderr)
  const shown = /Server host key: \S+ (\S+)/.exec(output)?.[1]
  if (output.includes(' is marked as revoked')) return { shown, kind: 'revoked', at: null }
  if (/^No \S+ host key is known for/m.test(output)) return { shown, kind: 'new', at: null }
  const [, words, at] = /(Found key|Offending \S+ key) in (\S+)/.exec(output) ?? []
  return { shown, kind: words === 'Found key' ? 'known' : 'changed', at }
}
