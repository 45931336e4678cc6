/**
 * Sanitizes the ids, names and addresses that members report, for every engine: they are stored on disk, dialled and
 * printed. Pure.
 */
import * as v from 'valibot'
import { endpointSchema, type EngineDescription } from '#contract/engines'
import { nodeId } from '#contract/fields'
import { t } from '#core/base'
import type { MemberResponse, PollResult } from '../engine'
import type { KnownMember } from './membership'
import { memoized } from './text'
import { badResponseError } from '../connection/errors'

const NAME_CHARACTERS_MAX = 300
const TEXT_CHARACTERS_MAX = 2_000
const ADDRESSES_MAX = 16

export const isDialable = memoized(
  (endpoint): boolean =>
    endpoint.length <= NAME_CHARACTERS_MAX && v.is(endpointSchema, endpoint) && !/\p{C}|\s|:0+$/u.test(endpoint),
)

const isNodeId = memoized((id): boolean => v.is(nodeId, id))

const sanitizeMember = ({ id, name, addresses, voter, notes }: KnownMember): KnownMember => ({
  id,
  voter,
  name: name.slice(0, NAME_CHARACTERS_MAX).replace(/\p{Cc}/gu, ' '),
  addresses: addresses.filter(isDialable).slice(0, ADDRESSES_MAX),
  ...(notes && {
    notes: Object.fromEntries(Object.entries(notes).map(([key, text]) => [key, text.slice(0, TEXT_CHARACTERS_MAX)])),
  }),
})

function sanitizeReport(report: MemberResponse['report']): MemberResponse['report'] {
  if (report.clientAddress === undefined || isDialable(report.clientAddress)) return report
  const { clientAddress: _undialable, ...rest } = report
  return rest
}

export function sanitizePollResult(endpoint: string, engine: EngineDescription, outcome: PollResult): PollResult {
  if (!outcome.ok) return outcome
  const { clusterId, memberId, members } = outcome.response
  if ((clusterId?.length ?? 0) > TEXT_CHARACTERS_MAX || (memberId !== null && !isNodeId(memberId)))
    return { ok: false, connectionError: badResponseError(endpoint, engine, t`its id is empty or too long`) }
  return {
    ok: true,
    response: {
      ...outcome.response,
      report: sanitizeReport(outcome.response.report),
      members: members?.filter(({ id }) => isNodeId(id)).map(sanitizeMember) ?? null,
    },
  }
}
