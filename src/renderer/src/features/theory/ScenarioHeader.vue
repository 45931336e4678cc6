<script setup lang="ts">
/** The header of a scenario: its position, links to its neighbours, and sharing actions. */
import { computed } from 'vue'
import { ChevronLeft, ChevronRight, Download, Presentation, X } from 'lucide-vue-next'
import type { Scenario, SharedScenario } from '#managed/theory'
import { SCENARIOS } from '#managed/theory/catalogue'
import { fileOf, linkOf } from '#managed/theory/link'
import { CHAPTERS } from '#managed/theory/scenario'
import { saveFile } from '../../bridge/desktop'
import { useKeys, useToasts } from '../../composables'
import { Button, CopyButton, IconButton } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'

const props = defineProps<{
  scenario: Scenario
  shared: SharedScenario
  slides: { readonly place: number; readonly count: number } | null
}>()
const emit = defineEmits<{ choose: [id: string | null]; present: []; move: [by: number]; end: [] }>()
const toasts = useToasts()
const at = computed(() => props.slides ?? { place: SCENARIOS.indexOf(props.scenario), count: SCENARIOS.length })

function move(by: number): void {
  const neighbour = SCENARIOS[at.value.place + by]
  if (props.slides) emit('move', by)
  else if (neighbour) emit('choose', neighbour.id)
}
async function save(): Promise<void> {
  const saved = await saveFile(`${props.scenario.id}.quorate.json`, fileOf(props.shared))
  if (!saved.ok) toasts.fail(tr`The file could not be saved`, saved.error)
}
useKeys(
  () => tr`Theory`,
  () =>
    props.slides
      ? []
      : [
          { keys: '[', text: tr`Previous scenario`, run: () => move(-1) },
          { keys: ']', text: tr`Next scenario`, run: () => move(1) },
          { keys: 'F', text: tr`Present`, run: () => emit('present') },
          { keys: 'Escape', text: tr`Back to the cards`, run: () => emit('choose', null) },
        ],
)
</script>

<template>
  <header>
    <span v-if="slides" class="up">{{ translate(CHAPTERS[scenario.chapter]) }}</span>
    <RouterLink v-else class="up" to="/theory" aria-current="false">{{ tr`Theory` }}</RouterLink>
    <ChevronRight :size="14" class="up" aria-hidden="true" />
    <h1 :title="translate(scenario.title)">{{ scenario.number }}. {{ translate(scenario.title) }}</h1>
    <IconButton
      size="s"
      :label="slides ? tr`Go to the previous or next slide` : tr`Previous scenario`"
      :disabled="at.place === 0"
      @press="move(-1)"
      ><ChevronLeft :size="15"
    /></IconButton>
    <small class="tabular">{{ tr`${formatFigure(at.place + 1)} of ${formatFigure(at.count)}` }}</small>
    <IconButton
      size="s"
      :label="slides ? tr`Go to the previous or next slide` : tr`Next scenario`"
      :disabled="at.place === at.count - 1"
      @press="move(1)"
      ><ChevronRight :size="15"
    /></IconButton>
    <IconButton v-if="slides" :label="tr`End the presentation`" keys="Escape" @press="emit('end')"
      ><X :size="16"
    /></IconButton>
    <template v-else>
      <CopyButton :text="() => linkOf(shared)" :label="tr`Copy the link`" />
      <IconButton :label="tr`Save as a file`" @press="save"><Download :size="15" /></IconButton>
      <Button size="s" @press="emit('present')"
        ><template #icon><Presentation :size="13" aria-hidden="true" /></template>{{ tr`Present` }}</Button
      >
    </template>
  </header>
</template>

<style scoped>
header {
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--space-2);
  min-height: 48px;
  padding: var(--space-1) var(--space-4);
  border-bottom: 1px solid var(--line);
  background: var(--surface-2);
  white-space: nowrap;
}
h1 {
  flex: 1;
  min-width: 0;
  overflow: hidden;
  text-overflow: ellipsis;
}
.up {
  color: var(--text-2);
}
</style>
