/**
 * A data-driven test of multi-primary replication. In the transcript, unindented lines are commands and indented lines
 * are their expected output. REWRITE=1 regenerates the output.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { present, toJson, utf8Decode, utf8Encode } from '#core/base'
import { dotText, vectorText } from '#managed/core/clock'
import { IDS, LeaderlessGroup } from '#managed/core/replication/keys/group.fixture'
import { decodeMessage, MultiPrimaryMachine } from '#managed/core/replication/multi-primary'

function createRunner(): (line: string) => string[] {
  const group = new LeaderlessGroup((config, out) => new MultiPrimaryMachine(config, out, { conflicts: 'siblings' }))
  const contexts = new Map<string, string>()
  const sent: string[] = []
  let isolated = ''
  group.passes = ({ from, to, bytes }) => {
    const [message, isLost] = [decodeMessage(bytes), from === isolated || to === isolated]
    if (message?.kind === 'updates')
      sent.push(
        `${isLost ? 'lost ' : ''}${from}->${to} ${message.updates.map(({ update }) => `${dotText(update.dot)} after [${vectorText(update.after)}]`).join(', ')}`,
      )
    return !isLost
  }
  const isolate = (id: string): string[] => {
    group.wait(2)
    isolated = id
    group.wait(10)
    return []
  }
  const commands: Record<string, (id: string, key: string, value: string) => string[]> = {
    isolate,
    heal: () => isolate(''),
    put: (id, key, value) => [group.put(id, key, value)],
    replace: (id, key, value) => [
      group.operate(id, {
        kind: 'replace',
        key,
        value: utf8Encode(value),
        context: present(contexts.get(id), 'a read before'),
      }),
    ],
    add: (id, key, delta) => [group.operate(id, { kind: 'add', key, delta: Number(delta) }).replace('number', 'done')],
    count: (id, key) =>
      [group.query(id, { kind: 'count', key })].map((reply) =>
        reply.kind === 'number' ? String(reply.value) : reply.kind,
      ),
    get: (id, key) => {
      const reply = group.query(id, { kind: 'versions', key })
      if (reply.kind !== 'versions') return [reply.kind]
      contexts.set(id, reply.context)
      return reply.versions.map(({ dot, value }) => `${(value && utf8Decode(value)) ?? 'deleted'} by ${dotText(dot)}`)
    },
    status: () =>
      IDS.map((id) => {
        const { onlyHere, conflicts } = present(group.at(id).describe().store, 'a store')
        return `${id} has [${vectorText(group.at(id).member.replica.applied)}], ${toJson(onlyHere.updates)} on this disk only, conflicts: ${conflicts.open} open, ${conflicts.settled} settled`
      }),
  }
  return (line) => {
    const [command = '', id = '', key = '', value = ''] = line.split(' ')
    if (command === 'status') group.wait(2)
    return [...present(commands[command], line)(id, key, value), ...sent.splice(0)]
  }
}

it('a partition heals with a conflict', () => {
  const file = new URL('partition-heals.txt', import.meta.url)
  const run = createRunner()
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith(' '))
  const actual = lines.map((line) => (/^\w/.test(line) ? [line, ...run(line)].join('\n  ') : line)).join('\n')
  if (process.env['REWRITE'] === '1') writeFileSync(file, actual)
  expect(actual).toBe(readFileSync(file, 'utf8'))
})
