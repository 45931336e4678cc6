/** What the tests of sessions ask of the command line. */
import { expect } from 'vitest'
import type { MemberSessions } from '#contract/sessions'
import { present } from '#core/base'
import { blockersOf, CLUSTER, outputOf, type OperatedConsole } from '../../integration/engines/support/operations'
import { runHere } from '../../integration/support/command-here'

/** A literal in the tests' statements, which no output may contain. */
export const SECRET = 'hunter2'
const PATIENCE = { timeout: 8_000, interval: 300 }

/** These stories have many commands, so they run in this process while the console does. */
export function inProcess(quorate: OperatedConsole): OperatedConsole {
  async function cli(...argv: readonly string[]) {
    const ended = await runHere(...argv, '--json', '--data', quorate.dataDirectory)
    const { plan, run } = JSON.parse(ended.stdout || '{}')
    return { ...ended, plan, run }
  }
  return Object.assign(Object.create(quorate), { cli })
}

export function memberOf(operated: OperatedConsole, member: string) {
  const quorate = inProcess(operated)
  async function read(): Promise<MemberSessions> {
    const { stdout } = await quorate.succeed('sessions', CLUSTER, member)
    expect(stdout).not.toContain(SECRET)
    return JSON.parse(stdout).members[0]
  }
  const plan = (verb: string, id: string) => quorate.plan(verb, member, '--session', id)
  return {
    read,
    plan,
    failure: async () => outputOf(await quorate.cli('sessions', CLUSTER, member)),
    /** Waits for these rows of `depth kind state`, with `?` after an inferred wait. Returns their refs. */
    async tree(...rows: string[]): Promise<[string, string, string]> {
      let blocking: MemberSessions['blocking'] = []
      const outline = async () =>
        (blocking = (await read()).blocking).map(
          ({ depth, kind, state, isInferred }) => `${depth} ${kind} ${state}${isInferred ? '?' : ''}`,
        )
      await expect.poll(outline, PATIENCE).toEqual(rows)
      return blocking.map(({ ref }) => ref) as [string, string, string]
    },
    async refuses(verb: string, id: string, code = 'session-can-end'): Promise<void> {
      const reply = await plan(verb, id)
      expect.soft(reply.plan ? blockersOf(reply.plan) : outputOf(reply)).toEqual([`${code}: not-met`])
    },
    async end(verb: string, id: string): Promise<void> {
      const planned = await quorate.succeed('plan', CLUSTER, verb, member, '--session', id)
      expect(planned.stdout).not.toContain(SECRET)
      await quorate.succeed('apply', present(planned.plan, 'it succeeded').id, '--yes')
    },
    async replicationLink(): Promise<string> {
      return present(
        (await read()).sessions.find(({ kind }) => kind === 'replication'),
        'it has a replica',
      ).id
    },
  }
}
