/**
 * Servers that offer one weak algorithm and no other of its kind. ssh2 refuses each, so the system's `ssh` is tried
 * too.
 */
import { writeFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import path from 'node:path'
import ssh2 from 'ssh2'
import { describe, expect, it, onTestFinished } from 'vitest'
import { value } from '#test/integration/support/console'
import { temporaryFolder } from '#test/integration/support/folders'
import { openWay } from '#test/integration/support/ssh-hosts'
import {
  configOf,
  field,
  makeKey,
  openTestNetwork,
  settingsOf,
  startTestServer,
} from '#test/integration/support/ssh-server'
import { SshLogParser } from './system/log-parser'
import { installed } from '#test/integration/engines/support/servers'

const hasSsh = process.platform !== 'win32' && installed('openssh-client', 'ssh')
const GOOD = {
  kex: 'curve25519-sha256',
  hostKey: 'ssh-ed25519',
  cipher: 'aes128-ctr',
  mac: 'hmac-sha2-256',
  compression: 'none',
}
const CHACHA = 'chacha20-poly1305@openssh.com'
const KEXINIT = 20

/** Returns the port of a server that sends its offer (RFC 4253, section 7.1) and nothing more. */
async function offering({ kex, hostKey, cipher, mac, compression }: typeof GOOD): Promise<number> {
  const offer = Buffer.concat([
    Buffer.from([KEXINIT]),
    Buffer.alloc(16),
    ...[kex, hostKey, cipher, cipher, mac, mac, compression, compression, '', ''].map(field),
    Buffer.alloc(5),
  ])
  const padding = 16 - ((offer.length + 5) % 8)
  const packet = field(Buffer.concat([Buffer.from([padding]), offer, Buffer.alloc(padding)]))
  const server = createServer(
    (socket) =>
      void socket
        .on('error', () => undefined)
        .resume()
        .write(Buffer.concat([Buffer.from('SSH-2.0-Old\r\n'), packet])),
  )
  onTestFinished(() => void server.close())
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

describe.skipIf(!hasSsh)('with both transports', () => {
  it.each([
    ['kex', 'diffie-hellman-group1-sha1'],
    ['kex', 'diffie-hellman-group14-sha1'],
    ['kex', 'diffie-hellman-group-exchange-sha1'],
    ['hostKey', 'ssh-rsa'],
    ['hostKey', 'ssh-dss'],
    ['cipher', 'aes256-cbc'],
    ['cipher', '3des-cbc'],
    ['cipher', 'arcfour'],
    ['mac', 'hmac-sha1'],
    ['mac', 'hmac-sha1-etm@openssh.com'],
    ['mac', 'hmac-md5'],
    ['compression', 'zlib'],
  ])('the %s %s is refused by its name', async (part, name) => {
    const settings = settingsOf(
      await offering({ ...GOOD, [part]: name }),
      '/dev/null',
      path.join(temporaryFolder(), 'none'),
    )
    expect(await openWay(configOf(settings)).network.connect('db1')).toMatchObject({
      error: { code: 'no-common-algorithm', message: expect.stringContaining(name) as string },
    })
  })

  it('a weak algorithm that the configuration names is used, and shown as weak', async () => {
    const { settings } = await startTestServer({ algorithms: { cipher: ['aes128-ctr'], hmac: ['hmac-sha1'] } })
    const { network, steps } = openWay(configOf(settings, 'MACs +hmac-sha1'))
    value(await network.connect('db1'))
    expect(steps.map(({ text }) => text)).toContain('Your ssh client allows weak cryptography: hmac-sha1.')
  })

  it.each([
    ['ssh2', ''],
    ['ssh', 'BindAddress 127.0.0.1'],
  ])('%s avoids the ciphers that Terrapin attacks', async (transport, line) => {
    const { settings } = await startTestServer({ algorithms: { cipher: [CHACHA, 'aes128-cbc', 'aes128-ctr'] } })
    const { network, steps } = openWay(configOf(settings, line))
    expect(value(await network.connect('db1')).transport).toBe(transport)
    expect(steps.find(({ step }) => step === 'key-exchange')?.text).toContain('cipher aes128-ctr')
  })
})

it('ChaCha20 is refused unless the key exchange is strict', () => {
  const refusalAfter = (...lines: readonly string[]) => {
    const log = new SshLogParser({ settings: settingsOf(22, '', ''), find: () => undefined, onStep: () => undefined })
    for (const line of [
      `kex: client->server cipher: ${CHACHA} MAC: <implicit> compression: none`,
      ...lines,
      'SSH2_MSG_NEWKEYS sent',
    ])
      log.parseLine(`debug1: ${line}`)
    return log.weakAlgorithmFailure
  }
  expect(refusalAfter()?.message).toContain(CHACHA)
  expect(refusalAfter('ssh_packet_send2_wrapped: resetting send seqnr 3')).toBeNull()
})

it('a host that is known by its RSA key alone shows that key, signed with SHA-2', async () => {
  const rsa = ssh2.utils.generateKeyPairSync('rsa', { bits: 2048 })
  const { settings } = await startTestServer({ hostKeys: [makeKey().private, rsa.private] })
  writeFileSync(settings.userKnownHostsFiles[0] ?? '', `[127.0.0.1]:${settings.port} ${rsa.public}\n`)
  const { network, steps } = openTestNetwork(settings)
  value(await network.connect('db1'))
  expect(steps.find(({ step }) => step === 'key-exchange')?.text).toContain('host key rsa-sha2-512')
})
