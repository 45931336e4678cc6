/** What speaks to members of etcd v3. */
import type { ProbeStep } from '../../../../contract/engines'
import type { Access, Driver, Examined, Greeting } from '../engine'
import { failedStep, explain, membersNamed, passed as step } from '../transport'
import { timedOut, wrongEngine, type Trouble } from '../trouble'
import { EtcdMemberConnection } from './ask'
import { ETCD } from './description'
import { fromGrpc } from './failure'
import { AUTHENTICATE_TIMEOUT_MS } from './limits'
import { answerOf, type EtcdAnswer } from './observation'

export { openCanary, readKey } from './keys'

interface AuthReport {
  readonly step: ProbeStep | null
  readonly trouble: Trouble | null
}

async function askAuth(endpoint: string, member: EtcdMemberConnection, deadlineMs: number): Promise<AuthReport> {
  const state = await member.token.get(deadlineMs)
  switch (state.kind) {
    case 'not-needed':
      return { step: null, trouble: null }
    case 'held':
      return { step: step(endpoint, 'auth', 'passed.password'), trouble: null }
    case 'rejected':
      return { step: failedStep(endpoint, state.trouble), trouble: state.trouble }
    case 'none': {
      const late = timedOut(endpoint, 'auth', AUTHENTICATE_TIMEOUT_MS)
      const hint = 'Authentication needs a quorum; the cluster may have lost it. Observing goes on without a token.'
      return { step: { ...failedStep(endpoint, late), hint }, trouble: null }
    }
  }
}

function describe(endpoint: string, answer: EtcdAnswer): ProbeStep {
  const { version, leader, raftTerm, header } = answer.status
  const key = leader === header.member_id ? 'passed.leads' : leader === '0' ? 'passed.no-leader' : 'passed.follows'
  return step(endpoint, 'status', key, { engine: `etcd ${version}`, name: header.member_id, leader, term: raftTerm.toString() })
}

/** A client port may serve gRPC alone: only a Status call tells whether it is etcd that answers HTTP like another server. */
async function isOther(endpoint: string, access: Access, deadlineMs: number): Promise<boolean> {
  const bare = new EtcdMemberConnection(endpoint, { ...access, auth: null })
  const outcome = await bare.channel.status(null, deadlineMs)
  bare.close()
  return !outcome.ok && fromGrpc(endpoint, outcome.error, 'status', deadlineMs - Date.now()).vague
}

export async function examine(endpoint: string, access: Access, greeting: Greeting, deadlineMs: number): Promise<Examined> {
  const steps: ProbeStep[] = []
  const stopWith = (trouble: Trouble): Examined => ({ steps: [...steps, failedStep(endpoint, trouble)], outcome: { ok: false, trouble } })
  if ((greeting.kind === 'http' || greeting.kind === 'other') && (await isOther(endpoint, access, deadlineMs))) return stopWith(wrongEngine(endpoint, ETCD, greeting.what))
  const member = new EtcdMemberConnection(endpoint, access)
  try {
    const auth = await askAuth(endpoint, member, deadlineMs)
    if (auth.step !== null) steps.push(auth.step)
    if (auth.trouble !== null) return { steps, outcome: { ok: false, trouble: auth.trouble } }
    const read = await member.read(Math.max(1_000, deadlineMs - Date.now()))
    if (!read.ok) return stopWith(explain(ETCD, endpoint, { trouble: null, greeting }, read.trouble))
    const { members } = read.answer
    steps.push(describe(endpoint, read.answer), members === null
      ? { endpoint, step: 'members', ok: false, text: 'This member does not tell its member list.', hint: 'A learner never does; the others will.' }
      : membersNamed(endpoint, members.map((each) => each.name || each.ID)))
    return { steps, outcome: { ok: true, answer: answerOf(read.answer) } }
  } finally {
    member.close()
  }
}

export const connect: Driver['connect'] = (endpoint, access) => new EtcdMemberConnection(endpoint, access)
