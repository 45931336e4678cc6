/**
 * What a member says about who is who is kept on disk, dialled and printed. Here it is cut to what all of these can
 * take, for every engine. Pure.
 */
import * as v from 'valibot'
import { endpointSchema, type EngineDescription } from '../../../contract/engines'
import { nodeId } from '../../../contract/fields'
import type { AskOutcome } from './engine'
import type { KnownMember } from './membership'
import { badAnswer } from './trouble'

const NAME_CHARACTERS_MAX = 300
const TEXT_CHARACTERS_MAX = 2_000
const ADDRESSES_MAX = 16

export const isDialable = (endpoint: string): boolean =>
  endpoint.length <= NAME_CHARACTERS_MAX && v.is(endpointSchema, endpoint) && !/\p{C}|\s|:0+$/u.test(endpoint)

const plain = ({ id, name, addresses, voter, notes }: KnownMember): KnownMember => ({
  id,
  voter,
  name: name.slice(0, NAME_CHARACTERS_MAX).replace(/\p{Cc}/gu, ' '),
  addresses: addresses.filter(isDialable).slice(0, ADDRESSES_MAX),
  ...(notes && {
    notes: Object.fromEntries(Object.entries(notes).map(([key, text]) => [key, text.slice(0, TEXT_CHARACTERS_MAX)])),
  }),
})

export function admitted(endpoint: string, engine: EngineDescription, outcome: AskOutcome): AskOutcome {
  if (!outcome.ok) return outcome
  const { clusterId, memberId, members } = outcome.answer
  if ((clusterId?.length ?? 0) > TEXT_CHARACTERS_MAX || (memberId !== null && !v.is(nodeId, memberId)))
    return { ok: false, trouble: badAnswer(endpoint, engine, 'its id is empty or too long') }
  const { clientAddress, ...without } = outcome.answer.said
  const said = clientAddress === undefined || isDialable(clientAddress) ? outcome.answer.said : without
  return {
    ok: true,
    answer: { ...outcome.answer, said, members: members?.filter(({ id }) => v.is(nodeId, id)).map(plain) ?? null },
  }
}
