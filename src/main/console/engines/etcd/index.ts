/** What speaks to members of etcd v3. */
import type { ProbeStep } from '../../../../contract/engines'
import type { Access, Driver, Examined, Greeting } from '../engine'
import { failedStep, explain, membersNamed, passed as step } from '../transport'
import { wrongEngine, type Trouble } from '../trouble'
import type { EtcdAnswer } from './answer'
import { EtcdMemberConnection } from './ask'
import { ETCD } from './description'
import { fromGrpc } from './failure'
import { answerOf, isProxy } from './observation'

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
      const text = `${endpoint} gives no token, so the password was not checked.`
      const hint = 'A login needs a quorum, and a learner takes none. Observing goes on without a token.'
      return { step: { endpoint, step: 'auth', ok: false, code: 'unreachable', text, hint }, trouble: null }
    }
  }
}

function describe(endpoint: string, answer: EtcdAnswer): ProbeStep {
  const { version, leader, raftTerm, header } = answer.status
  const who = { engine: `etcd ${version}`, name: header.member_id }
  if (leader === null || raftTerm === null) return step(endpoint, 'status', 'passed.status', who)
  const key = leader === header.member_id ? 'passed.leads' : leader === '0' ? 'passed.no-leader' : 'passed.follows'
  return step(endpoint, 'status', key, { ...who, leader, term: raftTerm.toString() })
}

function describeMembers(endpoint: string, answer: EtcdAnswer): ProbeStep {
  const failed = (text: string, hint: string): ProbeStep => ({ endpoint, step: 'members', ok: false, text, hint })
  if (isProxy(answer)) return failed('This is a gRPC proxy, which hides the members.', 'Give the address of a member.')
  if (answer.members !== null)
    return membersNamed(
      endpoint,
      answer.members.map((each) => each.name || each.ID),
    )
  return failed(
    'This member does not tell its member list.',
    'A learner never does, and a voter may need a token. Give the addresses of the others.',
  )
}

/**
 * A client port may serve gRPC alone: only a Status call tells whether it is etcd that answers HTTP like another
 * server.
 */
async function isOther(endpoint: string, access: Access, deadlineMs: number): Promise<boolean> {
  const bare = new EtcdMemberConnection(endpoint, { ...access, auth: null })
  const outcome = await bare.channel.status(null, deadlineMs)
  bare.close()
  return !outcome.ok && fromGrpc(endpoint, outcome.error, 'status', deadlineMs - Date.now()).vague
}

export async function examine(
  endpoint: string,
  access: Access,
  greeting: Greeting,
  deadlineMs: number,
): Promise<Examined> {
  const steps: ProbeStep[] = []
  const stopWith = (trouble: Trouble): Examined => ({
    steps: [...steps, failedStep(endpoint, trouble)],
    outcome: { ok: false, trouble },
  })
  if ((greeting.kind === 'http' || greeting.kind === 'other') && (await isOther(endpoint, access, deadlineMs)))
    return stopWith(wrongEngine(endpoint, ETCD, greeting.what))
  const member = new EtcdMemberConnection(endpoint, access)
  try {
    const auth = await askAuth(endpoint, member, deadlineMs)
    if (auth.step !== null) steps.push(auth.step)
    if (auth.trouble !== null) return { steps, outcome: { ok: false, trouble: auth.trouble } }
    const read = await member.read(Math.max(1_000, deadlineMs - Date.now()))
    // A port that has answered in gRPC is etcd, whatever it made of the greeting.
    const isEtcd = greeting.kind !== 'silent' || (!read.ok && read.trouble.step === 'auth')
    if (!read.ok)
      return stopWith(isEtcd ? read.trouble : explain(ETCD, endpoint, { trouble: null, greeting }, read.trouble))
    steps.push(describe(endpoint, read.answer), describeMembers(endpoint, read.answer))
    return { steps, outcome: { ok: true, answer: answerOf(read.answer) } }
  } finally {
    member.close()
  }
}

export const connect: Driver['connect'] = (endpoint, access) => new EtcdMemberConnection(endpoint, access)
