/** The members' parameters side by side. Pure. */
import {
  SEVERITY_ORDER,
  type ReadinessFinding,
  type ParameterName,
  type ParameterRow,
  type Parameters,
} from '#contract/readiness'
import { localize, textOf } from '#core/base'
import { identityOf, type Member, type ReadinessRules } from '../../engines/readiness'
import { deviates, settingNames } from '../../engines/readiness/members'
import { isSettable } from '../../operations/set/catalogue'

const rankOf = ({ severity, status }: ParameterRow): number =>
  [...SEVERITY_ORDER, 'differs', 'expected', 'same'].indexOf(severity ?? status)

export const parameterNames = (rules: ReadinessRules | undefined, members: readonly Member[]): ParameterName[] =>
  settingNames(members).map((name) => ({ name, ...(isSettable(rules?.catalogue ?? [], name) && { canSet: true }) }))

export function parameterTable(
  rules: ReadinessRules | undefined,
  members: readonly Member[],
  findings: readonly ReadinessFinding[],
): Parameters {
  const byName = Map.groupBy(findings, ({ values }) => values[0]?.name)
  const rows = parameterNames(rules, members).map((parameter): ParameterRow => {
    const { name } = parameter
    const settings = members.map(({ sheet }) => sheet.setting(name))
    const severity = SEVERITY_ORDER.find((each) => byName.get(name)?.some((it) => it.severity === each)) ?? null
    const isFaulty = severity !== null && severity !== 'info'
    const differs =
      settings.some((each) => each?.saved !== undefined) ||
      (members.some((each) => deviates(each, name)) && (isFaulty || !rules?.expected.test(name)))
    const isSame = new Set(settings.flatMap((each) => (each ? identityOf(each) : []))).size === 1
    return {
      ...parameter,
      status: differs ? 'differs' : isSame ? 'same' : 'expected',
      severity: differs || isFaulty ? severity : null,
      values: settings.map((each) => {
        if (each === undefined) return null
        const { digest: _digest, isStatic: _isStatic, ...shown } = each
        return shown
      }),
    }
  })
  return {
    members: members.map(({ id, name, isLeader, sheet }) => {
      const gap = sheet.gaps.find(({ isUnread }) => isUnread)
      return { nodeId: id, name, isLeader, ...localize({ error: gap ? textOf(gap, 'reason') : null }) }
    }),
    rows: rows.sort((one, other) => rankOf(one) - rankOf(other)),
  }
}
