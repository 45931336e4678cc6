/** Standbys without automatic failover, whose incidents have the resolver's answer and the gate's verdicts. */
import type { NextStep } from '#contract/judgement'
import { resolveCluster, type Resolution } from '#core/observe'
import type { IncidentSnapshot } from '#console/alerting/incidents'
import { formatInEnglish } from '#console/engines/messages'
import type { Situation } from '#console/operations/gate/situation'
import type { ClusterSnapshot } from '#console/operations/verb'
import { rivalIssues } from '#console/traffic/discovery/issues'
import { claimsPromotion, withRivalMark } from '#console/clusters/resolver/rival-mark'
import { Standbys } from './standbys'

const INFO = { id: 'c1', name: 'orders' }

export class Resolved extends Standbys {
  private resolution: Resolution | null = null

  constructor(verbs = ['start', 'rejoin', 'failover', 'confirm-primary']) {
    super('postgres')
    const { live } = this
    const { observe } = live
    live.observe = (polled) => {
      const own = { ...polled, groups: polled.groups.map((group) => ({ failover: 'manual' as const, ...group })) }
      const { resolution } = this
      observe(resolution && claimsPromotion(own) ? withRivalMark(own, resolution, live.view('c1').moment) : own)
    }
    this.disputes = () => {
      const input = { ...live.whole('c1'), isManaged: false }
      this.resolution = resolveCluster(input, null, this.resolution)
      return this.resolution ? rivalIssues(INFO, this.resolution, input.moment.observations) : []
    }
    const { contexts } = this.evaluator.incidents
    contexts.verbsOf = async () => verbs.map((id) => ({ id, whyNot: null }))
    contexts.leadershipOf = this.leadership.of
    contexts.situationOf = (snapshot) => this.situationOf(snapshot)
    this.pass(2)
  }

  /** Returns the next step after a change, as its code, member and sentence. */
  async stepAfter(change: Parameters<Standbys['pass']>[1], seconds = 10): Promise<string> {
    this.pass(seconds, change)
    // The verbs are known once their promise has settled.
    await new Promise((resolve) => process.nextTick(resolve))
    const step: NextStep | null | undefined = this.pass(1).incidents().at(-1)?.judgement.nextStep
    return step ? `${step.code} ${step.member?.name ?? '-'}: ${formatInEnglish(step.sentence)}` : ''
  }

  private situationOf({ moment, derivation }: IncidentSnapshot): Situation {
    const { members = [], last, abandonedIds = [] } = this.resolution ?? {}
    const primaryIds = members.flatMap(({ id, roles, isStale }) => (roles.includes('primary') && !isStale ? id : []))
    const cluster: ClusterSnapshot = {
      info: INFO as ClusterSnapshot['info'],
      moment,
      derivation,
      services: {},
      operatorUser: null,
      replicationUser: null,
      lastResponses: this.leadership.lastReports('c1').filter(({ nodeId }) => nodeId in this.down),
      leadership: this.leadership.of('c1'),
      succession: { primaryIds, incumbentId: last?.id ?? null, abandonedIds },
    }
    const subject = { ...this.live.whole('c1'), derivation, isPaused: false }
    return {
      cluster,
      subject,
      out: new Map(),
      routes: [],
      dependents: [],
      lacksStore: false,
      hosts: new Map(),
      starts: new Map(),
    }
  }
}
