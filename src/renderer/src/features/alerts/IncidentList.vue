<script setup lang="ts">
/**
 * Lists the open incidents followed by the latest resolved ones. A resolved incident is one row
 * until it is selected.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { CheckCheck } from 'lucide-vue-next'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { useFormat } from '../../composables'
import IncidentCard from '../../components/incidents/IncidentCard.vue'
import IncidentLine from '../../components/incidents/IncidentLine.vue'
import IncidentWeek from '../../components/incidents/IncidentWeek.vue'
import { Button, EmptyState, Panel } from '../../ui'

/** A new object for each selection, so that selecting a card again scrolls it into view again. */
const selected = defineModel<{ readonly id: string } | null>('chosen', { required: true })
const props = defineProps<{
  clusterId: string
  isRead: boolean
  open: readonly Incident[]
  lone: readonly Incident[]
  past: readonly Incident[]
  alerts: readonly AlertState[]
  nameOf: (id: string) => string
}>()
const emit = defineEmits<{ silence: [incident: Incident] }>()
const LINES = { earlier: 5, page: 50 } as const
const { t } = useI18n()
const format = useFormat()
const select = ({ id }: Incident): void => void (selected.value = { id })
const linesMax = ref<number>(LINES.earlier)
const lines = computed(() => props.past.filter(({ id }, at) => at < linesMax.value || id === selected.value?.id))
const cards = computed(() => [...props.open, ...props.lone])
const emptyTitle = computed(() =>
  props.past.length === 0
    ? t('incidents.nothingOpen')
    : t('incidents.nothingOpenSince', {
        when: format.value.when(Math.max(...props.past.map(({ untilMs }) => untilMs ?? 0))),
      }),
)

const root = useTemplateRef<HTMLElement>('root')
const hasIncident = (wanted?: string): boolean => [...cards.value, ...props.past].some(({ id }) => id === wanted)
const isListed = computed(() => hasIncident(selected.value?.id))
watch(
  [root, selected, isListed],
  () =>
    [...(root.value?.querySelectorAll('article') ?? [])]
      .find(({ dataset }) => dataset['incident'] === selected.value?.id)
      ?.focus(),
  { flush: 'post' },
)
// A focused card that is resolved or reordered stays expanded and keeps the focus.
watch(cards, async () => {
  const id = document.activeElement?.closest('article')?.dataset['incident']
  await nextTick()
  if (id !== undefined && document.activeElement === document.body && hasIncident(id)) selected.value = { id }
})
</script>

<template>
  <div ref="root" class="cards">
    <p v-if="selected && !isListed" class="faint" role="status">{{ t('incidents.gone') }}</p>
    <template v-for="(incident, at) of cards" :key="incident.id">
      <h2 v-if="at === open.length" class="faint">{{ t('incidents.lone') }}</h2>
      <IncidentCard
        :incident="incident"
        :alerts="alerts"
        :name-of="nameOf"
        :leading="at === 0"
        @silence="emit('silence', incident)"
      />
    </template>
    <Panel v-if="cards.length === 0" flush
      ><EmptyState :icon="CheckCheck" :title="emptyTitle" :text="t('incidents.nothingHint')"
    /></Panel>
    <Panel class="past" flush :heading="t('incidents.earlier')">
      <IncidentWeek :cluster-id="clusterId" :incidents="past" @choose="select" />
      <ul>
        <li v-for="incident of lines" :key="incident.id">
          <IncidentCard
            v-if="incident.id === selected?.id"
            leading
            :incident="incident"
            :alerts="alerts"
            :name-of="nameOf"
          />
          <IncidentLine v-else :incident="incident" @choose="select" />
        </li>
        <li v-if="past.length === 0" class="end faint">{{ t(isRead ? 'incidents.nonePast' : 'page.loading') }}</li>
        <li v-if="past.length > lines.length" class="end">
          <Button size="s" @press="linesMax += LINES.page">{{ t('incidents.more') }}</Button>
        </li>
      </ul>
    </Panel>
  </div>
</template>

<style scoped>
.cards {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: var(--space-3);
}
.past {
  flex: 1;
}
li {
  border-top: 1px solid var(--line);
}
li > article {
  margin: var(--space-2);
}
.end {
  padding: var(--space-2) var(--space-3);
}
</style>
