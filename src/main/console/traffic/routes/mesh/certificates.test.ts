import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { fail, ok, UNIT_MS } from '#core/base'
import { Certificates, NO_MESH_KEYS, type CertificatePorts } from './certificates'

type Authorities = ReturnType<CertificatePorts['authorities']['get']>

/** HA servers share the clock and the list of authorities. */
function serverOf(shared = { nowMs: Date.UTC(2049, 11, 1), authorities: [] as Authorities }) {
  const disk = { keys: NO_MESH_KEYS, isFull: false }
  const ports: CertificatePorts = {
    nowMs: () => shared.nowMs,
    keys: {
      get: () => disk.keys,
      set: (keys) => (disk.isFull ? fail('no-space', 'The disk is full.') : ((disk.keys = keys), ok(null))),
    },
    authorities: {
      isNew: true,
      get: () => shared.authorities,
      set: (all) => ((shared.authorities = all), ok(null)),
      onChange: () => () => undefined,
    },
  }
  return { shared, disk, certificates: new Certificates(ports), restart: () => new Certificates(ports) }
}

const isTrusted = (pem: string, bundle: string): boolean =>
  bundle.split(/(?=-----BEGIN)/).some((each) => new X509Certificate(pem).verify(new X509Certificate(each).publicKey))

test('a certificate always has 20 days left, and stays the same in between and across restarts', () => {
  const { shared, certificates, restart } = serverOf()
  const [issued, bundle] = [new Set<string>(), certificates.trusted()]
  for (let day = 0; day < 40; day++, shared.nowMs += UNIT_MS.d) {
    const pem = restart().identity('web')
    issued.add(pem)
    expect(Date.parse(new X509Certificate(pem).validTo) - shared.nowMs).toBeGreaterThanOrEqual(20 * UNIT_MS.d)
    expect([certificates.trusted(), isTrusted(pem, bundle)]).toEqual([bundle, true])
  }
  expect(issued.size).toBe(4)
})

test('what a standby issues is trusted before it takes over, and a retired server is trusted until its certificates end', () => {
  const active = serverOf()
  const standby = serverOf(active.shared)
  standby.certificates.trusted()
  const pem = standby.certificates.identity('web')
  expect(isTrusted(pem, active.certificates.trusted())).toBe(true)
  expect(JSON.stringify(active.shared)).not.toContain('PRIVATE')
  active.shared.nowMs += 30 * UNIT_MS.d
  expect(isTrusted(pem, active.certificates.trusted())).toBe(true)
  active.shared.nowMs += 2 * UNIT_MS.d
  expect(isTrusted(pem, active.certificates.trusted())).toBe(false)
})

test('a damaged or swapped certificate is issued again', () => {
  const { disk, certificates, restart } = serverOf()
  for (const pem of ['damaged', certificates.identity('shop'), serverOf().certificates.identity('web')]) {
    disk.keys = { ...disk.keys, identities: [{ name: 'web', pem, expiresAtMs: Infinity }] }
    const issued = restart().identity('web')
    expect([new X509Certificate(issued).subject, isTrusted(issued, certificates.trusted())]).toEqual(['CN=web', true])
  }
})

test('with a full disk, a valid certificate stays, and none is handed out that could not be saved', () => {
  const { shared, disk, certificates } = serverOf()
  const pem = certificates.identity('web')
  disk.isFull = true
  shared.nowMs += 15 * UNIT_MS.d
  expect(certificates.identity('web')).toBe(pem)
  expect(() => certificates.identity('shop')).toThrow('The disk is full.')
})
