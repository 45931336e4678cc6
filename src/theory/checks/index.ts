/** The checkers by name, and one simulated run under their eyes. */
import { Simulation, type SimulationPlan, type TraceEvent } from '../../sim'
import type { Finding } from '../finding'
import { available, converged, equalReplies, keepsLevel, linearizable, nothingLost, partitioned, progress, seesFinishedWrites } from './history'
import { labels, type Judged, type Observed } from './observed'

export type Check =
  | { readonly name: 'linearizable' | 'available' | 'partitioned' | 'converged' | 'causal' | 'read-your-writes' | 'nothing-lost' | 'sees-finished-writes' | 'equal-replies' }
  | { readonly name: 'progress'; readonly fromMs: number; readonly untilMs: number }

const LABELS: Readonly<Record<Check['name'], ReturnType<typeof labels>>> = {
  'linearizable': labels('consistent', '一致', 'not consistent', '不一致'),
  'available': labels('available', '可用', 'not available', '不可用'),
  'partitioned': labels('cut between its clients', '客户端被分区隔开', 'not cut between its clients', '客户端未被分区隔开'),
  'converged': labels('converged', '已收敛', 'not converged', '未收敛'),
  'causal': labels('causal', '因果一致', 'not causal', '违反因果一致性'),
  'read-your-writes': labels('own writes seen', '读到自己的写入', 'own write missed', '漏掉自己的写入'),
  'nothing-lost': labels('nothing lost', '没有丢失', 'writes lost', '写入丢失'),
  'sees-finished-writes': labels('finished writes seen', '读到已完成的写入', 'finished write missed', '漏掉已完成的写入'),
  'equal-replies': labels('equal replies', '答复相同', 'two truths', '两种真相'),
  'progress': labels('progress', '有进展', 'no progress', '没有进展'),
}

export function judge(check: Check, observed: Observed): Judged {
  switch (check.name) {
    case 'linearizable': return linearizable(observed)
    case 'available': return available(observed)
    case 'partitioned': return partitioned(observed)
    case 'converged': return converged(observed)
    case 'causal':
    case 'read-your-writes': return keepsLevel(observed, check.name)
    case 'nothing-lost': return nothingLost(observed)
    case 'sees-finished-writes': return seesFinishedWrites(observed)
    case 'equal-replies': return equalReplies(observed)
    case 'progress': return progress(observed, check.fromMs, check.untilMs)
  }
}

/** Returns the invariants of the simulator that these checks rest on. */
export const invariantsOf = (_checks: readonly Check[]): readonly string[] => []

function observe(plan: SimulationPlan): Observed {
  const events: TraceEvent[] = []
  const simulation = new Simulation(plan, { onEvent: (event) => { events.push(event) } })
  const { violation } = simulation.run()
  return { plan, events, moments: new Map(), violation, operations: simulation.script?.operations() ?? [] }
}

export function judgeRun(plan: SimulationPlan, checks: readonly Check[], side: number): readonly Finding[] {
  const observed = observe(plan)
  return checks.map((check) => {
    const judged = judge(check, observed)
    return { check: check.name, side, ...judged, label: judged.outcome === 'undecided' ? { en: 'undecided', zh: '无法判定' } : LABELS[check.name][judged.outcome] }
  })
}
