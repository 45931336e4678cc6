<script setup lang="ts">
/** All scenarios in their original order, grouped into chapters. */
import { computed, onMounted, ref, useTemplateRef, watch } from 'vue'
import { Cpu, FolderOpen, Play, Presentation, Square } from 'lucide-vue-next'
import type { OpenedScenario, Scenario } from '#managed/theory'
import { SCENARIOS, scenarioOf } from '#managed/theory/catalogue'
import { readFile, readLink } from '#managed/theory/link'
import { CHAPTERS } from '#managed/theory/scenario'
import { openTextFile } from '../../bridge'
import LearnHeading from '../../components/navigation/LearnHeading.vue'
import { useKeys, useToasts } from '../../composables'
import { Button, DropdownMenu, EmptyState, Segmented, StateMark, TextInput } from '../../ui'
import { nextInDirection } from '../../ui/drawing/layout'
import { labelIn, tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import { RESULT_FILTER_LABELS } from './labels'
import ScenarioCard from './ScenarioCard.vue'
import OperatorQuestions from './OperatorQuestions.vue'
import OutcomeMark from './OutcomeMark.vue'
import { isUnexpected, isVerified, useResults } from './useResults'

const props = defineProps<{ lastId: string | null }>()
const emit = defineEmits<{ choose: [id: string]; open: [opened: OpenedScenario]; present: [first: Scenario] }>()
const store = useResults()
const toasts = useToasts()
const root = useTemplateRef<HTMLElement>('root')
const query = ref('')
const filter = ref<'all' | 'notRun' | 'toLookAt'>('all')
const focusedId = ref(props.lastId)

const unexpected = computed(() => SCENARIOS.filter(({ id }) => isUnexpected(store.results.get(id))))
const verified = computed(() => SCENARIOS.filter(({ id }) => isVerified(store.results.get(id))))
const remaining = computed(() =>
  SCENARIOS.filter((each) => !unexpected.value.includes(each) && !verified.value.includes(each)),
)
const isLink = computed(() => /^\s*quorate:/i.test(query.value))
const found = computed(() => {
  const words = isLink.value ? [] : query.value.toLowerCase().split(/\s+/)
  return { all: SCENARIOS, notRun: remaining.value, toLookAt: unexpected.value }[filter.value].filter(
    ({ id, number, title, formula, chapter }) =>
      words.every((word) =>
        `${id} ${number} ${title.en} ${title['zh-CN']} ${formula} ${translate(CHAPTERS[chapter])}`
          .toLowerCase()
          .includes(word),
      ),
  )
})
const chaptersOf = (among: readonly Scenario[]) =>
  Object.entries(CHAPTERS)
    .map(([id, title], at) => ({
      id,
      number: at + 1,
      title: translate(title),
      scenarios: among.filter(({ chapter }) => chapter === id),
    }))
    .filter(({ scenarios }) => scenarios.length > 0)
const focused = computed(() => found.value.find(({ id }) => id === focusedId.value) ?? found.value[0])

const links = (): HTMLElement[] => [...(root.value?.querySelectorAll<HTMLElement>('[data-card]') ?? [])]
const focus = (id?: string): void =>
  links()
    .find(({ dataset }) => dataset['card'] === id)
    ?.focus()
function moveFocus(direction: 'up' | 'down' | 'left' | 'right'): void {
  const from = focused.value
  if (!from || !links().some((link) => link.parentElement?.contains(document.activeElement))) return focus(from?.id)
  if (direction === 'up' || direction === 'down')
    return focus(found.value[found.value.indexOf(from) + (direction === 'up' ? -1 : 1)]?.id)
  const points = new Map(links().map((link) => [link.dataset['card'] ?? '', link.getBoundingClientRect()]))
  const beside = [...points].filter(([id, { x }]) => id === from.id || Math.abs(x - (points.get(from.id)?.x ?? 0)) > 1)
  focus(nextInDirection(new Map(beside), from.id, direction))
}
function submitQuery(): void {
  if (isLink.value) emit('open', readLink(query.value))
  else if (found.value[0]) emit('choose', found.value[0].id)
  query.value = ''
}
async function openFile(): Promise<void> {
  const file = await openTextFile(tr`Open a file`, ['.json'])
  if (!file.ok) toasts.fail(tr`The file could not be opened`, file.error)
  else if (file.value) emit('open', readFile(file.value.text))
}
function present(id = ''): void {
  const first = scenarioOf(id)
  if (first) emit('present', first)
}
// A link that arrives in one input event was pasted, and opens immediately. A typed link waits for Enter.
watch(query, (now, before) => {
  if (isLink.value && now.length - before.length > 'quorate:'.length) submitQuery()
})
onMounted(() => focus(props.lastId ?? undefined))
useKeys(
  () => tr`Theory`,
  () => [
    {
      keys: 'ArrowDown',
      shown: 'ArrowUp ArrowDown ArrowLeft ArrowRight',
      text: tr`Move between cards`,
      run: () => moveFocus('down'),
    },
    { keys: 'Enter', text: tr`Open the scenario`, shownOnly: true, run: () => undefined },
    { keys: 'R', text: tr`Run both variants`, run: () => store.run(focused.value ? [focused.value] : []) },
    {
      keys: 'F',
      text: tr`Present a chapter`,
      run: () => present(SCENARIOS.find(({ chapter }) => chapter === focused.value?.chapter)?.id),
    },
  ],
)
useKeys(
  '',
  (
    [
      ['ArrowUp', 'up'],
      ['ArrowLeft', 'left'],
      ['ArrowRight', 'right'],
    ] as const
  ).map(([keys, direction]) => ({ keys, text: '', run: () => moveFocus(direction) })),
)
</script>

<template>
  <div ref="root" class="cards">
    <header>
      <LearnHeading />
      <p class="faint wide intro">{{ tr`Each statement runs as a scenario, and a checker verifies the result.` }}</p>
      <Button @press="openFile"
        ><template #icon><FolderOpen :size="14" aria-hidden="true" /></template>{{ tr`Open a file` }}</Button
      >
      <DropdownMenu
        :entries="
          chaptersOf(SCENARIOS).map(({ number, title, scenarios }) => ({
            id: scenarios[0]?.id ?? '',
            text: `${number}. ${title}`,
          }))
        "
        @choose="present"
      >
        <template #trigger
          ><Button
            ><template #icon><Presentation :size="14" aria-hidden="true" /></template
            >{{ tr`Present a chapter` }}</Button
          ></template
        >
      </DropdownMenu>
      <Button v-if="store.queue.length > 0" @press="store.stop"
        ><template #icon><Square :size="14" aria-hidden="true" /></template>{{ tr`Stop` }}</Button
      >
      <Button v-else @press="store.run(remaining.length > 0 ? remaining : SCENARIOS)">
        <template #icon><Play :size="14" aria-hidden="true" /></template
        >{{ remaining.length % SCENARIOS.length === 0 ? tr`Run all` : tr`Run remaining` }}
      </Button>
    </header>
    <OperatorQuestions @choose="emit('choose', $event)" />
    <div class="line">
      <StateMark
        bare
        :state="unexpected.length > 0 ? 'at-risk' : remaining.length > 0 ? 'unknown' : 'quorate'"
        aria-hidden="true"
      />
      <p class="wide" role="status">
        <b v-if="remaining.length < SCENARIOS.length">{{
          tr`${formatFigure(verified.length)} of ${formatFigure(SCENARIOS.length)} verified.`
        }}</b>
        {{
          unexpected.length > 0
            ? tr`Results that differ from the theory: ${unexpected.map(({ number }) => number).join(', ')}.`
            : ''
        }}
        {{ remaining.length > 0 ? tr`Not run yet: ${formatFigure(remaining.length)}.` : '' }}
      </p>
      <Segmented
        v-model="filter"
        :label="tr`Show`"
        :options="
          (['all', 'notRun', 'toLookAt'] as const).map((value) => ({
            value,
            text: labelIn(RESULT_FILTER_LABELS, value),
          }))
        "
      />
      <div class="find">
        <TextInput
          v-model="query"
          type="search"
          :label="tr`Search, or paste a link`"
          :placeholder="tr`Search, or paste a link`"
          @enter="submitQuery"
        />
      </div>
    </div>
    <EmptyState v-if="found.length === 0" :title="tr`No scenario matches.`" />
    <div v-else class="chapters">
      <section v-for="chapter of chaptersOf(found)" :key="chapter.id">
        <h2><span>{{ chapter.number }}</span> {{ chapter.title }}</h2>
        <ul>
          <ScenarioCard
            v-for="scenario of chapter.scenarios"
            :key="scenario.id"
            :scenario="scenario"
            :is-current="scenario === focused"
            @focusin="focusedId = scenario.id"
          />
        </ul>
      </section>
      <section class="legend">
        <h2>{{ tr`How to read a card` }}</h2>
        <p><OutcomeMark outcome="holds" />{{ tr`With all assumptions in force, the checker found nothing wrong.` }}</p>
        <p>
          <OutcomeMark outcome="breaks" />{{
            tr`One assumption was removed, and the checker found a violation. A checker that never finds one proves nothing.`
          }}
        </p>
        <p><Cpu :size="14" aria-hidden="true" />{{ tr`The scenario starts real processes on this machine.` }}</p>
      </section>
    </div>
  </div>
</template>

<style scoped>
.cards {
  position: relative;
  flex: 1;
  min-height: 0;
  padding: var(--space-3) var(--space-4);
  overflow: auto;
}
header,
.line {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  margin-bottom: var(--space-2);
}
.wide {
  flex: 1;
}
.intro {
  flex-basis: 200px;
  margin-left: var(--space-2);
  font-size: var(--text-s);
}
.find {
  width: 220px;
}
.chapters {
  columns: 290px;
  column-gap: var(--space-3);
}
section {
  break-inside: avoid;
}
h2 {
  padding: var(--space-2) 0;
}
h2 span {
  margin-right: var(--space-1);
  color: var(--text-3);
  font-weight: var(--weight-normal);
}
.legend {
  color: var(--text-2);
  font-size: var(--text-s);
}
.legend p {
  display: flex;
  gap: var(--space-2);
  margin-bottom: var(--space-2);
}
.legend svg {
  margin-top: 2px;
}
</style>
