/** The routes of a cluster's backups. Its source is a resource. */
import * as v from 'valibot'
import { backupsContract } from '#contract/backups'
import { inEnglish } from '../../public-json/records'
import { clusterNamed } from './clusters'
import { route } from './route'

const { cluster: _cluster, ...REPORT } = backupsContract['backups.report'].input.entries
const event = v.nullable(v.looseObject({ atMs: v.number() }))

export const BACKUP_ROUTES = [
  route({
    id: 'getBackups',
    method: 'GET',
    path: '/clusters/{name}/backups',
    summary: 'The newest backup, how far it can be recovered, and the last tested restore',
    through: 'backups.get',
    response: {
      backups: v.looseObject({ newest: event, recoverableUntil: event, lastRestore: event, isOverdue: v.boolean() }),
    },
    handle: async ({ call, parameter }) => ({
      backups: inEnglish(
        await call('backups.get', { clusterId: (await clusterNamed(call, parameter)).id, isFresh: false }),
      ),
    }),
  }),
  route({
    id: 'reportBackup',
    method: 'POST',
    path: '/clusters/{name}/backups',
    summary: 'Report a backup, its failure or a tested restore; also with the role reporter',
    through: 'backups.report',
    body: REPORT,
    response: { cluster: v.string(), report: REPORT.report },
    handle: async ({ call, parameter, body }) => ({
      cluster: (await call('backups.report', { cluster: parameter, ...body })).name,
      report: body.report,
    }),
  }),
]
