/** Draws the last known clusters without Vue, which is not loaded yet. They are in the past tense and in grey. */
import { t } from '#core/base/i18n/template'
import type { Language } from '#core/base'
import './chinese'
import { PAST_CONDITIONS } from './labels'
import type { LastKnown } from './storage'
import './last-known.css'

const UNITS_MS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const

function formatAge(ageMs: number, language: Language): string {
  const [unit, unitMs] = UNITS_MS.find(([, each]) => ageMs >= each) ?? (['second', 1_000] as const)
  return new Intl.RelativeTimeFormat(language).format(-Math.max(1, Math.floor(ageMs / unitMs)), unit)
}

function element(tag: keyof HTMLElementTagNameMap, ...children: (Node | string)[]): HTMLElement {
  const created = document.createElement(tag)
  created.append(...children)
  return created
}

export function drawLastKnown({ atMs, clusters, omitted }: LastKnown, language: Language, nowMs: number): HTMLElement {
  const age = t`Seen ${formatAge(nowMs - atMs, language)}. The current state is not known yet.`[language]
  const rows = clusters.map(({ name, condition }) =>
    element('li', element('span', PAST_CONDITIONS[condition][language]), element('bdi', name)),
  )
  if (omitted > 0) rows.push(element('li', t`and ${omitted} more`[language]))
  const title = element('h1', t`Last known state`[language])
  // `--report-start` reads when this was painted.
  title.setAttribute('elementtiming', 'last-known')
  const header = element('header', title, element('p', age))
  return Object.assign(element('section', header, element('ul', ...rows)), { className: 'last-known', lang: language })
}
