/** Reads what a fingerprint needs beyond the settings: a member's catalog and its files. */
import { listFirstNames, localize, t, textOf, type Text } from '#core/base'
import { Sheet, type Member } from '../../engines/readiness'
import { readMember, type Survey, type SurveyPorts } from '../../engines/readiness/survey'
import type { Reading } from './advance'
import { filesScript, parseFiles } from './files'

const HOST_TIMEOUT_MS = 10_000
const FILES = { title: t`Configuration and certificate files`, grant: null } as const

/** Only the member with `isSource` reads what all members share. Never throws. */
export async function readCatalog(
  ports: SurveyPorts,
  survey: Survey,
  member: Member,
  isSource: boolean,
): Promise<Sheet> {
  const { rules } = survey
  // A member that has just failed to give its settings gets no second login.
  if (!rules?.readCatalog || member.sheet.settings.size === 0) return new Sheet()
  const read: typeof rules.read = async (source, sheet) =>
    rules.readCatalog?.({ ...source, isLeader: isSource }, sheet, member.sheet)
  const sheet = await readMember(ports, { ...survey, rules: { ...rules, read } }, member)
  const unread = sheet.gaps.findIndex(({ isUnread }) => isUnread)
  const gap = sheet.gaps[unread]
  if (gap) sheet.gaps[unread] = { ...gap, title: t`Roles, grants and schema` }
  if ([...sheet.catalog.values()].some(({ isTruncated }) => isTruncated)) {
    const reason = t`The catalog is large, so only the first objects in it are compared in detail.`
    sheet.gaps.push({ code: 'truncated', title: t`Other objects`, grant: null, ...localize({ reason }) })
  }
  return sheet
}

/** The sheet has only the gaps. Never throws. */
export async function readFiles(
  { hosts }: SurveyPorts,
  { moment, earlier, signal }: Survey,
  nodeId: string,
  paths: readonly string[],
  nowMs: () => number,
): Promise<Pick<Reading, 'sheet' | 'files'>> {
  const service = hosts.serviceOf(moment.clusterId, nodeId)
  const sheet = new Sheet()
  if (!service) return { sheet }
  const denial = (code: string) => earlier?.get(nodeId)?.find((gap) => gap.code === code && gap.isDenied)
  const noteGap = (code: string, reason: Text, isDenied: boolean): void =>
    void sheet.gaps.push({ ...FILES, code, ...localize({ reason }), ...(isDenied && { isDenied }) })
  const rejected = denial('host')
  if (rejected) {
    sheet.gaps.push(rejected)
    return { sheet }
  }
  const ran = await hosts.read(service, filesScript(service, paths, !denial('files')), {
    signal,
    timeoutMs: HOST_TIMEOUT_MS,
  })
  if (!ran.ok) {
    noteGap('host', textOf(ran.error, 'message'), ran.error.code === 'login-rejected')
    return { sheet }
  }
  const { files, unread } = parseFiles(ran.value.output, service, nowMs())
  if (unread.length > 0) noteGap('files', t`The SSH user cannot see ${listFirstNames(unread)}.`, true)
  return { sheet, files }
}
