import { expect, test } from 'vitest'
import type { ConnectionTestReport } from '#contract/engines'
import { present } from '#core/base'
import { containerOf } from '#main/docker/container.fixture'
import { engineOf } from '../driver-table'
import { groupServers } from './scan'
import type { Server } from './servers'

const down = (name: string, command: string[] = []): Server => ({
  engine: present(engineOf({ engine: 'postgres' }), 'it is built in'),
  container: containerOf(name, { command }),
  endpoint: `${name}:5432`,
  tls: null,
  auth: null,
  dbAuth: undefined,
  report: null,
  failure: null,
  hasPassword: false,
})

function standby(name: string, primary: string, clusterId = 'shop'): Server {
  const report: Partial<ConnectionTestReport> = { reachable: true, clusterId, membersFound: [] }
  return { ...down(name, ['follow', primary]), report: report as ConnectionTestReport }
}

const clustersOf = (...servers: Server[]): string[] =>
  groupServers(servers).map((group) => group.map(({ container }) => container.name).join())

test('the standbys of a dead primary are one cluster', () => {
  expect(clustersOf(down('a1'), standby('a2', 'a1'), standby('a3', 'a1'))).toEqual(['a2,a3,a1'])
})

test('standbys with different primaries or different data stay apart', () => {
  expect(clustersOf(down('a1'), down('b1'), standby('a2', 'a1'), standby('b2', 'b1'))).toEqual(['a2,a1', 'b2,b1'])
  expect(clustersOf(down('a1'), standby('a2', 'a1'), standby('b2', 'a1', 'other'))).toEqual(['a2,a1', 'b2'])
})

test('the standbys of a primary whose container was removed are one cluster', () => {
  const waiting = (name: string, subject: string): Server => {
    const server = standby(name, '')
    const observations = [{ readings: [{ rule: 'postgres.upstream-away', subject }] }]
    return { ...server, report: { ...server.report, observations } as unknown as ConnectionTestReport }
  }
  const servers = [waiting('a2', 'a1:5432'), waiting('a3', 'a1:5432'), waiting('b2', 'b1:5432')]
  expect(clustersOf(...servers)).toEqual(['a2,a3', 'b2'])
})
