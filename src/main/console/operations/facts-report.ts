/** Each member's facts and unused settings, for pages and the command line. It reads no host. */
import type { MemberFactsReport } from '#contract/member-facts'
import { fail, ok, t, type Result } from '#core/base'
import { factsOf } from './member-facts'
import type { OperationsPorts } from './ports'
import type { OperationSettingsStore } from './settings'
import { inapplicableFields, unusedFields } from './settings/unused-fields'
import { readableSnapshotOf, withDeployments } from './snapshot'

export async function reportFacts(
  ports: OperationsPorts,
  settings: Pick<OperationSettingsStore, 'circumstancesOf' | 'savedService'>,
  clusterId: string,
): Promise<Result<MemberFactsReport[], 'not-found'>> {
  const operable = await ports.cluster(clusterId)
  if (operable === null) return fail('not-found', t`There is no such cluster.`)
  const saved = readableSnapshotOf(operable, ports)
  const defined = await withDeployments(saved, operable, ports)
  const cluster = 'code' in defined ? saved : defined
  const reports = cluster.moment.expected.map(async (member): Promise<MemberFactsReport> => {
    const [service, own] = [cluster.services[member.id], settings.savedService(clusterId, member.id)]
    const circumstances = await settings.circumstancesOf(clusterId, member.id)
    return {
      nodeId: member.id,
      facts: service ? factsOf({ cluster, member, service }, { syntax: operable.syntax }) : null,
      inapplicable: inapplicableFields(circumstances),
      unused: own ? unusedFields(own, circumstances) : [],
    }
  })
  return ok(await Promise.all(reports))
}
