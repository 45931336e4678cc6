/** TLS where the address states no mode. The other engines are in `test/nightly/engines/tls.test.ts`. */
import { X509Certificate } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { describeCertificate, judgeHandshake, type Handshake } from '#console/engines/connection/certificate'
import { TlsTrust, trustedPartOf } from '#console/engines/connection/tls-trust'
import { variants } from '../../variants'
import { runHere } from '../support/command-here'
import { value } from '../support/console'
import { newAuthority, type Identity } from './support/authority'
import { CANARY, CREATE_CANARY, MONITOR, PostgresCluster, program } from './support/postgres'
import { installed } from './support/servers'
import { expectTrustOnFirstUse, watchTls, type TlsServer } from './support/trusting'

const KEY_ID = '0102030405060708'

function handshakeOf({ cert }: Pick<Identity, 'cert'>, verified: Handshake['verified'] = 'nothing'): Handshake {
  const chain = cert.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem))
  return { chain: chain as [X509Certificate, ...X509Certificate[]], verified }
}

describe.skipIf(!installed('openssl', 'openssl'))('a later certificate', () => {
  const judge = (before: Handshake, after: Handshake) => judgeHandshake(describeCertificate(before), after)

  test('is trusted only by a signature, by its key or by the system', () => {
    const [authority, forger] = [newAuthority('CA', KEY_ID), newAuthority('CA', KEY_ID)]
    const [chained, leaf] = [handshakeOf(authority.issue({ hasChain: true })), handshakeOf(authority.issue())]
    expect(judge(chained, leaf)).toBe('trusted')
    expect(judge(chained, handshakeOf(forger.issue({ hasChain: true })))).toBe('changed')
    expect(judge(chained, handshakeOf({ cert: forger.issue().cert + authority.own.cert }))).toBe('changed')
    expect(judge(chained, handshakeOf(forger.issue(), 'host'))).toBe('trusted')
    expect(judge(handshakeOf(authority.own), handshakeOf(forger.own))).toBe('changed')
    expect(judge(leaf, leaf)).toBe('trusted')
    expect(judge(leaf, handshakeOf(authority.issue()))).toBe('unproven')
    expect(judge(leaf, handshakeOf(forger.issue()))).toBe('unproven')
    expect(judge(leaf, handshakeOf(newAuthority('CA').issue()))).toBe('changed')
  })

  test('of a public authority must have a name of the first', () => {
    const authority = newAuthority('Public CA')
    const issued = (host: string) => handshakeOf(authority.issue({ hasChain: true, host }), 'chain')
    expect(judge(issued('db.test'), issued('db.test'))).toBe('trusted')
    expect(judge(issued('db.test'), issued('other.test'))).toBe('changed')
  })

  test('blocks the first use of further members, until a user or another server trusts it', () => {
    const [first, second] = [handshakeOf(newAuthority('one').own), handshakeOf(newAuthority('two').own)]
    const [active, standby] = [new TlsTrust(), new TlsTrust()]
    for (const trust of [active, standby])
      expect([trust.onHandshake('a:1', first), trust.onHandshake('a:1', second)]).toEqual(['trusted', 'changed'])
    expect(active.onHandshake('b:1', second)).toBe('changed')
    expect(active.accept('a:1', first.chain[0].fingerprint256)).toBe(false)
    expect(active.accept('a:1', second.chain[0].fingerprint256)).toBe(true)
    standby.adopt(trustedPartOf(active.record))
    expect([standby.changeAt('a:1'), standby.onHandshake('a:1', second)]).toEqual([undefined, 'trusted'])
  })
})

async function startPostgres(rule = 'host all all 127.0.0.0/8 scram-sha-256') {
  const cluster = await PostgresCluster.start({ standbys: 0 })
  onTestFinished(() => cluster.close())
  const own = `pg_stat_activity where usename = '${MONITOR.user}'`
  const allow = (lines: string): void => void cluster.servers.file('p1/pg_hba.conf', `local all all trust\n${lines}\n`)
  allow(rule)
  let shown = 0
  const server: TlsServer = {
    target: cluster.target(),
    async show(identity) {
      const file = (name: string, text = ''): string => cluster.servers.file(`${shown}.${name}`, text)
      shown += 1
      const files = { ssl_cert_file: file('pem', identity?.cert), ssl_key_file: file('key', identity?.key) }
      await cluster.set('p1', { ...files, ssl: identity ? 'on' : 'off' })
      await cluster.untilTrue('p1', `current_setting('ssl_cert_file') = '${files.ssl_cert_file}'`)
      await cluster.sql('p1', `select pg_terminate_backend(pid, 5000) from ${own}`)
    },
    async sessions() {
      const rows = await cluster.sql('p1', `select ssl from pg_stat_ssl where pid in (select pid from ${own})`)
      return rows === '' ? [] : rows.split('\n').map((row) => row === 't')
    },
  }
  return { cluster, server, allow }
}

describe.skipIf(!installed('postgresql openssl', program('postgres'), 'openssl'))('PostgreSQL', () => {
  test('a renewal, a stranger and a withdrawal, each while the console was closed', async () => {
    const { server } = await startPostgres()
    const { client, clusterId, untilTrusted } = await expectTrustOnFirstUse(server, { hasChallenge: true })
    const audit = value(await client.call('audit.list', { clusterId, limit: 100 }))
    expect(JSON.stringify(audit)).toContain('engines.trust')
    const target = { ...server.target, options: { sslmode: 'disable' } }
    value(await client.call('engines.authenticate', { clusterId, target }))
    await untilTrusted(false)
  })

  test('TLS that comes later is used, and channel binding proves a renewal without a chain', async () => {
    const [{ server, cluster, allow }, authority] = [await startPostgres(), newAuthority('CA', KEY_ID)]
    const watched = await watchTls(server)
    await watched.untilTrusted(false)
    for (const identity of [authority.issue(), authority.issue()]) {
      await server.show(identity)
      await watched.untilTrusted()
    }
    expect(await watched.alerts()).toEqual([])

    // An impostor copies the issuer's name and key id, but cannot prove anything, and asks for the password.
    const target = { ...server.target, options: { cleartext: 'allow' } }
    value(await watched.client.call('engines.authenticate', { clusterId: watched.clusterId, target }))
    await cluster.sql('p1', ...CREATE_CANARY)
    allow('host all all 127.0.0.0/8 password')
    const forged = newAuthority('CA', KEY_ID).issue()
    await server.show(forged)
    await watched.untilWarned()
    expect(await server.sessions()).toEqual([])
    const probed = value(await watched.client.call('engines.probe', { target }))
    expect(probed.steps.at(-1)).toMatchObject({ ok: false, code: 'certificate-rejected' })
    await watched.client.call('canary.start', { clusterId: watched.clusterId, auth: CANARY })
    expect(await cluster.sql('p1', `select count(*) from pg_stat_activity where usename = '${CANARY.user}'`)).toBe('0')

    const trust = (fingerprint: string) =>
      runHere('cluster', 'trust', 'db', '--fingerprint', fingerprint, '--data', watched.dataDirectory)
    expect((await trust(authority.own.fingerprint)).code).not.toBe(0)
    expect(await trust(`sha256 Fingerprint=${forged.fingerprint}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('CN=CA'),
    })
    await watched.untilTrusted()
  })

  test.each(variants(true, false))(
    'an upgrade watches a near expiry only if that was watched before: %s',
    async (hadTls) => {
      const [{ server }, identity] = [await startPostgres(), newAuthority('CA').issue({ days: 10 })]
      if (hadTls) await server.show(identity)
      const watched = await watchTls(server)
      await watched.untilTrusted(hadTls)
      await watched.restart(async () => {
        const file = path.join(watched.dataDirectory, 'clusters.json')
        const withoutTrust = (key: string, part: unknown) => (key === 'trust' ? undefined : part)
        writeFileSync(file, JSON.stringify(JSON.parse(readFileSync(file, 'utf8'), withoutTrust)))
        await server.show(identity)
      })
      expect(Number.isFinite((await watched.untilTrusted()).vitals['certificate-ends-at'])).toBe(hadTls)
    },
  )

  test('a login that only plaintext has ever accepted stays so, with a finding', async () => {
    const PLAINTEXT_ONLY = 'hostnossl all all 127.0.0.0/8 scram-sha-256'
    const [{ server, allow }, identity] = [await startPostgres(PLAINTEXT_ONLY), newAuthority('CA').own]
    await server.show(identity)
    const watched = await watchTls(server)
    await watched.untilTrusted(false)
    const { findings } = value(
      await watched.client.call('readiness.get', { clusterId: watched.clusterId, isFresh: true }),
    )
    expect(findings.map(({ code }) => code)).toContain('plaintext-login')

    allow('hostssl all all 127.0.0.0/8 scram-sha-256')
    await server.show(identity)
    expect((await watched.untilTrusted()).plaintextLogins).toBeUndefined()
    allow(PLAINTEXT_ONLY)
    await server.show(identity)
    await watched.untilPolled('the rejection', ({ reachability }) => reachability === 'auth-failed')
    expect(await server.sessions()).toEqual([])
  })
})
