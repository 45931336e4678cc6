import { expect, test } from 'vitest'
import type { Join } from '#console/operations/add/hook'
import type { Target } from '#console/operations/repair/hook'
import { parseFields } from '../../fields'
import type { RedisContext, RedisControl } from '../control'
import { followStep } from './steps'

const JOIN = { member: { id: 'new', name: 'new' }, leader: { id: 'old', name: 'old' } } as Join
const UNLINKED = 'role:slave\r\nmaster_host:old\r\nmaster_port:6379\r\nmaster_link_status:down'

test.each([
  ['an empty replica is detached', '', ['replicaof no one']],
  ['a replica with a copy stays one', 'db0:keys=5,expires=0', []],
])('when a continued run finds its link down, %s', async (_, keyspace, expected) => {
  const sent: string[] = []
  const control = {
    info: () => Promise.resolve(parseFields(`${UNLINKED}\r\n${keyspace}`)),
    send: (...words: string[]) => Promise.resolve(sent.push(words.join(' '))),
  } as unknown as RedisControl
  const context: Partial<RedisContext> = { control: () => control, signal: AbortSignal.abort() }
  await Promise.allSettled([followStep(JOIN, {} as Target, ['old', '6379']).send?.(context as RedisContext)])
  expect(sent).toEqual(expected)
})
