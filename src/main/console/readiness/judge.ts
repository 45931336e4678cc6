/** Finds faults in the members' settings: by the engine's checks, and in every difference that those leave. Pure. */
import type { ReadinessFinding, FindingValue } from '#contract/readiness'
import { t, type Translations } from '#core/base'
import {
  lacking,
  linesOf,
  onEach,
  spelledOut,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
} from '../engines/readiness'
import { copyFix, printed, saveFix, UNKNOWN_INTENT } from './fixes'
import { awaitedValue, planOfAwaited, planOfFix, UNKNOWN_VALUE } from './offers'
import { deviates, namesOf, referenceOf, settingNames, withValues } from '../engines/readiness/members'

const TITLE_VALUE_MAX = 60
const WORDS = {
  is: t`{name} is {value} on {members}`,
  on: t`{name} is enabled on {members}`,
  unset: t`{name} is not set on {members}`,
  differs: t`{name} differs on {members}`,
  instead: t`{name} is {value} on {members}, not {other}`,
  applies: t`Clients will see different behaviour once that member starts serving them`,
  harmless: t`Clients are unlikely to notice`,
  unsaved: t`The running value of {name} differs from the saved value on {members}`,
  awaits: t`{name} {value} → {saved} awaits a restart on {members}`,
  awaitsUnknown: t`A change of {name} awaits a restart on {members}`,
  restart: t`The value will change at the next restart`,
} as const satisfies Record<string, Translations>

const brief = (value: string): string =>
  value.length > TITLE_VALUE_MAX ? `${value.slice(0, TITLE_VALUE_MAX)}…` : value || "''"

const valuesOf = (members: readonly Member[], names: readonly string[]): FindingValue[] =>
  names.flatMap((name) =>
    members.flatMap((member) => {
      const [value, origin] = [member.get(name), member.sheet.setting(name)?.origin]
      return value === undefined ? [] : { member: member.name, name, value: value || null, ...(origin && { origin }) }
    }),
  )

function findingOf(rules: ReadinessRules, check: Omit<Check, 'when'>, faulty: readonly Member[]): ReadinessFinding {
  const { code, area, of, severity = 'warning', needs, fix, onPromotion } = check
  const [name] = of
  function fixOf(member: Member): Fix {
    if (typeof fix === 'function') return fix(member, member.get(name) ?? '')
    return typeof fix === 'string' ? rules.assign(name, fix, member) : fix
  }
  const hasCommand = faulty
    .map(fixOf)
    .flatMap(spelledOut)
    .some((line) => typeof line === 'string')
  const namesOnlyFix = hasCommand && !check.isClusterWide && !check.isFixAddressed
  const lines = linesOf(needs ?? [], onEach(faulty, fixOf, { namesOnlyFix }))
  const distinct = (read: (member: Member) => string | undefined): string =>
    [...new Set(faulty.map((each) => brief(read(each) ?? '')))].slice(0, 3).join(' / ')
  const value = distinct((each) => each.get(name))
  const missing = distinct((each) => lacking(each, name).join(', '))
  const words = {
    name,
    value,
    missing,
    members: namesOf(faulty),
    saved: distinct((each) => each.sheet.setting(name)?.saved),
    other: distinct((each) => referenceOf(each, name)?.value),
  }
  const plan = planOfFix(rules, lines, faulty[0]?.cluster ?? [])
  const isRemote = onPromotion !== undefined && faulty.every(({ isExcluded }) => isExcluded)
  return {
    code,
    severity: severity === 'critical' && isRemote ? 'warning' : severity,
    area,
    members: faulty.map((each) => each.name),
    title: withValues(check.title ?? (value === "''" ? WORDS.unset : /^on$/i.test(value) ? WORDS.on : WORDS.is), words),
    consequence: check.harm,
    values: valuesOf([...new Set(faulty.flatMap(({ group }) => group))], of),
    ...printed(lines, rules.comment),
    ...(plan && { plan }),
    source: new URL(check.source, rules.docs).href,
    ...(onPromotion && { onPromotion }),
    ...(check.isClusterWide && { members: [], values: [{ member: '', name, value: faulty[0]?.get(name) ?? null }] }),
  }
}

function differenceIn(rules: ReadinessRules, name: string, deviating: readonly Member[]): ReadinessFinding {
  const isHigher = (member: Member): boolean => {
    const limit = member.leader?.number(name) ?? 0
    return rules.limits?.test(name) === true && limit > 0 && member.number(name) > limit
  }
  const known = rules.harms.find(([names]) => names.test(name))
  const noticed = !known && rules.harmless.test(name) ? [] : deviating.filter((it) => !it.isExcluded && !isHigher(it))
  const faulty = noticed.length > 0 ? noticed : deviating
  const isShort = faulty
    .flatMap((each) => [each.sheet.setting(name), referenceOf(each, name)])
    .every((each) => each && !each.digest && each.value.length <= TITLE_VALUE_MAX)
  const title = faulty.every((each) => each.get(name) === '') ? WORDS.unset : isShort ? WORDS.instead : WORDS.differs
  const judgement =
    noticed.length > 0
      ? ({ harm: known?.[2] ?? WORDS.applies, onPromotion: 'differs' } as const)
      : ({ harm: WORDS.harmless, severity: 'info' } as const)
  const about = { code: `differs.${name}`, area: known?.[1] ?? 'drift', of: [name], source: '' } as const
  return findingOf(rules, { ...about, title, ...judgement, fix: (it) => copyFix(rules, name, it) }, faulty)
}

/** `doubted` are the members whose running value a check notes. */
function unsavedIn(
  rules: ReadinessRules,
  name: string,
  faulty: readonly Member[],
  doubted: readonly Member[],
): ReadinessFinding {
  const isHarmless = rules.harmless.test(name) && !rules.harms.some(([names]) => names.test(name))
  const members = faulty[0]?.cluster ?? []
  const awaited = awaitedValue(rules, name, members)
  const check: Omit<Check, 'when'> = {
    code: `unsaved.${name}`,
    severity: isHarmless ? 'info' : 'warning',
    area: 'restart',
    of: [name],
    title: awaited === undefined ? WORDS.unsaved : awaited === UNKNOWN_VALUE ? WORDS.awaitsUnknown : WORDS.awaits,
    harm: WORDS.restart,
    fix: (member) => (doubted.includes(member) ? UNKNOWN_INTENT : saveFix(rules, name, member)),
    source: '',
  }
  const saved = faulty.map((each) => ({
    member: each.name,
    name: `${name} (saved)`,
    value: each.sheet.setting(name)?.saved || null,
  }))
  const plan = awaited === undefined ? undefined : planOfAwaited(rules, members)
  return { ...findingOf(rules, check, faulty), ...(plan && { plan }), values: [...valuesOf(faulty, [name]), ...saved] }
}

export function judge(
  rules: ReadinessRules,
  members: readonly Member[],
): { findings: ReadinessFinding[]; passed: number } {
  const findings: ReadinessFinding[] = []
  /** By setting: the members whose value a check condemns. Nobody is advised to copy or save such a value. */
  const condemned = new Map<string, readonly Member[]>()
  const doubted = new Map<string, readonly Member[]>()
  let passed = 0
  for (const check of rules.checks) {
    const [{ when }, [name]] = [check, check.of]
    const subjects = members.filter((each) => each.get(name) !== undefined)
    const faulty = subjects.filter((each) =>
      typeof when === 'string' ? each.get(name) === when : when(each, each.get(name) ?? ''),
    )
    if (faulty.length > 0) findings.push(findingOf(rules, check, faulty))
    else if (subjects.length > 0) passed += 1
    const verdicts = check.severity === 'info' ? doubted : condemned
    verdicts.set(name, [...(verdicts.get(name) ?? []), ...faulty])
  }
  for (const name of settingNames(members)) {
    const others = members.filter((each) => !condemned.get(name)?.includes(each))
    const isCondemned = (member: Member): boolean =>
      condemned.get(name)?.some((each) => each.sheet.setting(name) === referenceOf(member, name)) === true
    const deviating = others.filter((each) => deviates(each, name) && !isCondemned(each))
    if (deviating.length > 0 && !rules.expected.test(name)) findings.push(differenceIn(rules, name, deviating))
    const unsaved = others.filter(({ sheet }) => sheet.settings.get(name)?.saved !== undefined)
    if (unsaved.length > 0) findings.push(unsavedIn(rules, name, unsaved, doubted.get(name) ?? []))
  }
  return { findings, passed }
}
