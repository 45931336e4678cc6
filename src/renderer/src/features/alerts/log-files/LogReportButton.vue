<script setup lang="ts">
/** Copies or saves what the page shows, as Markdown. */
import { computed, toRef } from 'vue'
import { FileText } from 'lucide-vue-next'
import { newMessages, quotedLines, type CountedLine } from '#contract/diagnosis'
import { caveatsOf, type ExplainedIncident, type LogFilesReport } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { entryText, isUndated } from '#contract/logs'
import { escapeMarkdown, incidentMarkdown, markdownTable } from '#contract/report/markdown'
import { saveFile } from '#renderer/bridge/desktop'
import { useFormat, useMessageFormatter, useToasts } from '#renderer/composables'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Button, DropdownMenu } from '#renderer/ui'
import { labelIn, locale, tr, translate } from '#renderer/ui/i18n'
import { LOG_TIMELINE_LABELS } from './labels'
import { useTimelineText } from './useTimelineText'

const props = defineProps<{ report: LogFilesReport }>()
const format = useFormat()
const formatMessage = useMessageFormatter()
const toasts = useToasts()
const incidentText = useIncidentText()
const text = useTimelineText(toRef(props, 'report'))

const dated = (atMs: number): string => (isUndated(atMs) ? '–' : incidentText.dated(atMs))

function table(
  title: string,
  keys: readonly ('time' | 'member' | 'event' | 'line' | 'first' | 'count' | 'meaning')[],
  rows: readonly string[][],
  omitted: number,
): string[] {
  const headings = keys.map((key) => labelIn(LOG_TIMELINE_LABELS, key))
  const note = omitted > 0 ? [tr`Left out: ${omitted}`] : []
  return rows.length === 0 ? [] : [`## ${title}`, markdownTable(headings, rows), ...note]
}

const list = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`### ${title}`, items.join('\n')]

function sectionOf({ incident, evidence }: ExplainedIncident): string {
  const { engine, members } = props.report
  const cluster = { name: members.map(({ name }) => name).join(', '), engine: engine.name }
  const wording = {
    ...format.value,
    language: locale.value,
    formatMessage,
    dated,
    clock: text.time,
    clusterOf: () => cluster,
  }
  const quote = (line: CountedLine): string =>
    `- ${escapeMarkdown(`${text.time(line.atMs)} ${line.member}: ${entryText(line)}`)}`
  const chain = (incident.diagnosis?.chain ?? []).flatMap(({ sentence, lineIds }) => [
    `- ${escapeMarkdown(formatMessage(sentence))}`,
    ...quotedLines(evidence, lineIds).map((line) => `  ${quote(line)}`),
  ])
  const news = newMessages(evidence).map(quote)
  return [
    incidentMarkdown(incident, wording, incident.untilMs ?? 0)
      .replace(/^#/gm, '##')
      .trimEnd(),
    ...list(tr`Why it happened`, chain),
    ...list(tr`New in the logs (${news.length})`, news),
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
    `# ${tr`Diagnosis of ${report.engine.name} logs`}`,
    ...(period ? [`${dated(period.fromMs)} – ${dated(period.toMs)}`] : []),
    ...(incidents.length > 0 ? incidents.map(sectionOf) : [translate(calmText(report))]),
    ...table(tr`Timeline`, ['time', 'member', 'event', 'line'], events, timeline.omittedEvents),
    ...table(
      tr`Other errors and warnings`,
      ['first', 'member', 'count', 'line', 'meaning'],
      errors,
      report.omittedErrors,
    ),
    caveatsOf(report)
      .map((each) => `- ${escapeMarkdown(translate(each))}`)
      .join('\n'),
  ]
  return `${blocks.join('\n\n')}\n`
}

async function copy(): Promise<void> {
  const outcome = await navigator.clipboard.writeText(markdown()).then(
    () => tr`Copied`,
    () => tr`Not copied`,
  )
  toasts.show(outcome)
}

async function save(): Promise<void> {
  const saved = await saveFile('log-diagnosis.md', markdown())
  if (!saved.ok) toasts.fail(tr`Could not save the file`, saved.error)
  else if (saved.value.path !== null) toasts.show(tr`The report was saved`, saved.value.path)
}

const entries = computed(() => [
  { id: 'copy', text: tr`Copy the report` },
  { id: 'save', text: tr`Save as Markdown…` },
])
</script>

<template>
  <DropdownMenu :entries="entries" @choose="$event === 'copy' ? copy() : save()">
    <template #trigger>
      <Button
        ><template #icon><FileText :size="14" aria-hidden="true" /></template>{{ tr`Report…` }}</Button
      >
    </template>
  </DropdownMenu>
</template>
