import { describe, test } from 'vitest'
import { present, toJson } from '#core/base'
import {
  canRunDocker,
  unkindMongodb,
  unkindPatroni,
  unkindPostgres,
  unkindSentinel,
  unkindSql,
  type Stack,
} from '#test/bed/docker'
import { LONG, Story } from '../compose/story'

interface Variant {
  readonly name: string
  readonly stack: () => Stack
  /** Of the checklist, that are done. `commands` is partial wherever a repair reads files, which takes `tr`. */
  readonly furtherItems?: readonly string[]
  /** Makes a server log `logged`. Default: it has since its start. */
  readonly statement?: string
  readonly logged: RegExp
  /** Where a client on the console's machine reaches a member. */
  readonly published?: RegExp
}

const DIVISION = { statement: 'select 1 / 0', logged: /division by zero/ }
const VARIANTS: readonly Variant[] = [
  {
    name: 'patroni',
    stack: unkindPatroni,
    furtherItems: ['database', 'store'],
    ...DIVISION,
    published: /^localhost:543[234]$/,
  },
  { name: 'postgres', stack: unkindPostgres, ...DIVISION },
  { name: 'mysql', stack: () => unkindSql('mysql'), logged: /ready for connections/ },
  { name: 'mariadb', stack: () => unkindSql('mariadb'), logged: /ready for connections/ },
  { name: 'redis', stack: unkindSentinel, logged: /Ready to accept connections/ },
  { name: 'mongodb', stack: unkindMongodb, furtherItems: ['commands'], logged: /transition/i },
]

describe.runIf(canRunDocker())('a Compose project that requires TLS, and has neither client tools nor tr', LONG, () => {
  test.for(VARIANTS)('$name: one setup ends healthy, and a kill is named', async (variant, context) => {
    const { expect } = context
    const [name, stack] = [`unkind-${variant.name}`, variant.stack()]
    const story = await Story.begin(context, name, 'desktop', stack, async (quorate) => {
      const flags = ['--env-passwords', '--yes', '--operations', '--canary']
      const { code, json, stdout } = await quorate.cli('cluster', 'setup', `compose://${name}`, ...flags)
      const canRepair = variant.furtherItems?.includes('commands')
      expect.soft([code, json['problems']], stdout).toEqual([canRepair ? 0 : 1, []])
      const items = (json['checklist'] as { id: string; state: string }[]).map(({ id, state }) => `${id} ${state}`)
      const wanted = ['members', ...(variant.furtherItems ?? []), 'logs', 'operations', 'canary']
      expect.soft(items).toEqual(expect.arrayContaining(wanted.map((id) => `${id} done`)))
      expect.soft(items).toContain(canRepair ? 'commands done' : 'commands partial')
      if (!canRepair) expect.soft(toJson(json['checklist'])).toMatch(/\btr\b/)
    })
    const { project, quorate } = story
    const { clusterId, observations } = (await story.view()).moment
    const primary = variant.statement ? await project.primary() : present(stack.members[0], 'there are members')

    const again = await quorate.cli('cluster', 'attach', `compose://${name}`, '--env-passwords')
    expect.soft(toJson(again.json)).toContain('"isUnverified":true')
    for (const { publishedAddress = '' } of observations)
      expect.soft(publishedAddress).toMatch(variant.published ?? /^$/)
    expect.soft((await quorate.call('hosts.members', {})).flatMap(({ address }) => address ?? [])).toEqual([])

    if (variant.statement) await expect(project.query(primary, variant.statement)).rejects.toThrow(variant.logged)
    await expect
      .poll(async () => (await quorate.cli('logs', clusterId)).stdout, { timeout: 30_000, interval: 2_000 })
      .toMatch(variant.logged)

    await story.kill(primary)
  })
})
