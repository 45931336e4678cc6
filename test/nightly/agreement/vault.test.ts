import { expect } from 'vitest'
import { present } from '#core/base'
import { requestBurst } from '../../integration/engines/support/bursts'
import { IN_FLIGHT_GRANT, POLICIES, type HashiCorpCluster } from '../../integration/engines/support/hashicorp'
import { fillDisk, mayMount, mountSmallDisk } from '../../integration/support/disk'
import { temporaryFolder } from '../../integration/support/folders'
import { hashiCorpAgreement, stallDisks } from './hashicorp'
import { COUNTED_LIMIT, keepAsking } from './rejected'
import type { Situation } from './table'

const FULL_AUDIT_DISK: Situation<HashiCorpCluster> = {
  name: 'the disk of the audit log is full',
  async arrange(cluster) {
    const folder = temporaryFolder()
    mountSmallDisk(folder, '1m')
    await cluster.api('n1', 'sys/audit/file', { type: 'file', options: { file_path: `${folder}/audit.log` } })
    fillDisk(folder, 0)
  },
  writes: 'refused',
  says: /Authenticated requests to n\d are failing \(status 500/,
  alerts: ['vault.requests-failing'],
  step: 'read-log',
}

hashiCorpAgreement('vault', [
  ...(mayMount() ? [FULL_AUDIT_DISK] : []),
  {
    name: 'the certificate of the active node expires',
    async arrange(cluster) {
      const leader = await cluster.leader()
      cluster.writeCertificate(leader, 20_000)
      process.kill(present(cluster.servers.pidOf(leader), 'it runs'), 'SIGHUP')
    },
    writes: 'partial',
    says: /New connections to n\d.*has expired/,
    alerts: ['certificate-expiry', 'connections-rejected'],
    // Both say to renew it. A console that attaches late has only the failed handshake.
    step: ['certificate-expiry', 'connections-rejected'],
  },
  {
    name: 'the disk of the active node hangs, and the token may list requests',
    async prepare(cluster) {
      await cluster.api('n1', 'sys/policies/acl/monitor', { policy: `${POLICIES.vault.monitor}\n${IN_FLIGHT_GRANT}` })
    },
    async arrange(cluster) {
      await stallDisks(cluster, await cluster.leader())
    },
    writes: 'refused',
    unknownBecause: 'a request in flight may wait for another system',
    alerts: ['writes-waiting'],
  },
  {
    name: 'a client exceeds a rate limit quota',
    ...COUNTED_LIMIT,
    mayBeReader: true,
    says: /is rejecting some requests: sys\/quotas\/rate-limit\/batch/,
    async prepare(cluster) {
      const policy = `${POLICIES.vault.monitor}\npath "sys/metrics" { capabilities = ["read"] }`
      await cluster.api('n1', 'sys/policies/acl/monitor', { policy })
      await cluster.api('n1', 'sys/mounts/batch', { type: 'kv' })
      await cluster.api('n1', 'sys/quotas/rate-limit/batch', { path: 'batch/', rate: 1 })
    },
    async arrange(cluster) {
      const leader = await cluster.leader()
      keepAsking(() => requestBurst(10, () => cluster.request(leader, 'batch/a', { a: 'b' })))
    },
  },
  {
    name: 'a snapshot was restored',
    async arrange(cluster, watched) {
      const snapshot = await cluster.request('n1', 'sys/storage/raft/snapshot')
      const [headers, body] = [{ 'x-vault-token': cluster.tokens.root }, await snapshot.arrayBuffer()]
      expect((await fetch(snapshot.url, { method: 'POST', headers, body })).status).toBe(204)
      // Raft appends an entry that the state machine never sees. It must not pass for a waiting write.
      const endMs = Date.now() + 20_000
      await watched.untilSeen('20 s without a write', ({ moment }) => moment.atMs > endMs)
    },
    writes: 'accepted',
    canLose: 1,
    alerts: [],
    // The active node does not respond while it restores.
    passing: ['node-failed'],
    followsRestart: true,
  },
])
