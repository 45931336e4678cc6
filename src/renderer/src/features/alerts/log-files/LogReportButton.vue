<script setup lang="ts">
/** Copies or saves what the page shows, as Markdown. */
import { computed, toRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { FileText } from 'lucide-vue-next'
import { newMessages, quotedLines, type CountedLine } from '#contract/diagnosis'
import { caveatsOf, type ExplainedIncident, type LogFilesReport } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { entryText, isUndated } from '#contract/logs'
import { saveFile } from '#renderer/bridge/desktop'
import { useFormat, useMessageFormatter, useToasts } from '#renderer/composables'
import { escapeMarkdown, incidentReportOf } from '#renderer/composables/incidents/report'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { useTranslation } from '#renderer/composables/message/useTranslation'
import { Button, DropdownMenu } from '#renderer/ui'
import { useTimelineText } from './useTimelineText'

const props = defineProps<{ report: LogFilesReport }>()
const { t } = useI18n()
const format = useFormat()
const formatMessage = useMessageFormatter()
const translate = useTranslation()
const toasts = useToasts()
const incidentText = useIncidentText()
const text = useTimelineText(toRef(props, 'report'))

const dated = (atMs: number): string => (isUndated(atMs) ? '–' : incidentText.dated(atMs))
const rowOf = (cells: readonly string[]): string => `| ${cells.map(escapeMarkdown).join(' | ')} |`

function table(title: string, keys: readonly string[], rows: readonly string[][], omitted: number): string[] {
  const head = [rowOf(keys.map((key) => t(`logTimeline.${key}`))), `|${' --- |'.repeat(keys.length)}`]
  const note = omitted > 0 ? [t('logTimeline.omitted', { count: omitted })] : []
  return rows.length === 0 ? [] : [`## ${title}`, [...head, ...rows.map(rowOf)].join('\n'), ...note]
}

const list = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`### ${title}`, items.join('\n')]

function sectionOf({ incident, evidence }: ExplainedIncident): string {
  const { engine, members } = props.report
  const cluster = { name: members.map(({ name }) => name).join(', '), engine: engine.name }
  const formatters = { ...format.value, t, formatMessage, dated, clock: text.time }
  const quote = (line: CountedLine): string =>
    `- ${escapeMarkdown(`${text.time(line.atMs)} ${line.member}: ${entryText(line)}`)}`
  const chain = (incident.diagnosis?.chain ?? []).flatMap(({ sentence, lineIds }) => [
    `- ${escapeMarkdown(formatMessage(sentence))}`,
    ...quotedLines(evidence, lineIds).map((line) => `  ${quote(line)}`),
  ])
  const news = newMessages(evidence).map(quote)
  return [
    incidentReportOf(incident, cluster, formatters, incident.untilMs ?? 0)
      .replace(/^#/gm, '##')
      .trimEnd(),
    ...list(t('incidents.why.title'), chain),
    ...list(t('incidents.why.quotations', { count: news.length }), news),
  ].join('\n\n')
}

function markdown(): string {
  const { report } = props
  const { timeline, otherErrors, incidents } = report
  const events = timeline.events.map((each) => [
    text.time(each.atMs),
    each.member,
    [text.event(each), text.meaning(each)].filter(Boolean).join(': '),
    each.line,
  ])
  const errors = otherErrors.map((each) => [
    text.time(each.atMs),
    each.member,
    String(each.count),
    each.line,
    text.meaning(each),
  ])
  const period = text.period.value
  const blocks = [
    `# ${t('logFiles.reportTitle', { engine: report.engine.name })}`,
    ...(period ? [`${dated(period.fromMs)} – ${dated(period.toMs)}`] : []),
    ...(incidents.length > 0 ? incidents.map(sectionOf) : [translate(calmText(report))]),
    ...table(t('incidents.course'), ['time', 'member', 'event', 'line'], events, timeline.omittedEvents),
    ...table(t('logTimeline.others'), ['first', 'member', 'count', 'line', 'meaning'], errors, report.omittedErrors),
    caveatsOf(report)
      .map((each) => `- ${escapeMarkdown(translate(each))}`)
      .join('\n'),
  ]
  return `${blocks.join('\n\n')}\n`
}

async function copy(): Promise<void> {
  const outcome = await navigator.clipboard.writeText(markdown()).then(
    () => 'copied',
    () => 'notCopied',
  )
  toasts.show(t(`ui.${outcome}`))
}

async function save(): Promise<void> {
  const saved = await saveFile('log-diagnosis.md', markdown())
  if (!saved.ok) toasts.fail(t('page.saveFailed'), saved.error)
  else if (saved.value.path !== null) toasts.show(t('incidents.saved'), saved.value.path)
}

const entries = computed(() => [
  { id: 'copy', text: t('incidents.copy') },
  { id: 'save', text: t('logTimeline.save') },
])
</script>

<template>
  <DropdownMenu :entries="entries" @choose="$event === 'copy' ? copy() : save()">
    <template #trigger>
      <Button
        ><template #icon><FileText :size="14" aria-hidden="true" /></template>{{ t('fleet.report.open') }}</Button
      >
    </template>
  </DropdownMenu>
</template>
