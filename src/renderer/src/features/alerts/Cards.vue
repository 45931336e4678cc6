<script setup lang="ts">
/**
 * The open incidents with the latest past ones below, or all past ones. A past incident is a line until it is chosen.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { CheckCheck } from 'lucide-vue-next'
import type { AlertState } from '../../../../contract/health'
import type { Incident } from '../../../../contract/incidents'
import { useFormat } from '../../composables'
import IncidentCard from '../../composables/incidents/IncidentCard.vue'
import IncidentLine from '../../composables/incidents/IncidentLine.vue'
import LastWeek from '../../composables/incidents/LastWeek.vue'
import { Button, EmptyState, Panel } from '../../ui'

/** A new object for each choice, so that choosing a card again brings it into sight again. */
const chosen = defineModel<{ readonly id: string } | null>('chosen', { required: true })
const props = defineProps<{
  clusterId: string
  isRead: boolean
  onlyPast: boolean
  open: readonly Incident[]
  lone: readonly Incident[]
  past: readonly Incident[]
  alerts: readonly AlertState[]
  nameOf: (id: string) => string
}>()
const emit = defineEmits<{ silence: [incident: Incident]; refill: [nodeId: string] }>()
const LINES = { earlier: 5, page: 50 } as const
const { t } = useI18n()
const format = useFormat()
const choose = ({ id }: Incident): void => void (chosen.value = { id })
const linesMax = ref<number>(props.onlyPast ? LINES.page : LINES.earlier)
const lines = computed(() => props.past.filter(({ id }, at) => at < linesMax.value || id === chosen.value?.id))
const cards = computed(() => [...props.open, ...props.lone])
const calm = computed(() =>
  props.past.length === 0
    ? t('incidents.nothingOpen')
    : t('incidents.nothingOpenSince', {
        when: format.value.when(Math.max(...props.past.map(({ untilMs }) => untilMs ?? 0))),
      }),
)

const root = useTemplateRef<HTMLElement>('root')
const isAmong = (wanted?: string): boolean => [...cards.value, ...props.past].some(({ id }) => id === wanted)
const isListed = computed(() => isAmong(chosen.value?.id))
watch(
  [root, chosen, isListed],
  () =>
    [...(root.value?.querySelectorAll('article') ?? [])]
      .find(({ dataset }) => dataset['incident'] === chosen.value?.id)
      ?.focus(),
  { flush: 'post' },
)
// A card that ends or changes its rank while it has the focus stays a card, and keeps the focus.
watch(cards, async () => {
  const id = document.activeElement?.closest('article')?.dataset['incident']
  await nextTick()
  if (id !== undefined && document.activeElement === document.body && isAmong(id)) chosen.value = { id }
})
</script>

<template>
  <div ref="root" class="cards">
    <p v-if="chosen && !isListed && !onlyPast" class="faint" role="status">{{ t('incidents.gone') }}</p>
    <template v-if="!onlyPast">
      <template v-for="(incident, at) of cards" :key="incident.id">
        <h2 v-if="at === open.length" class="faint">{{ t('incidents.lone') }}</h2>
        <IncidentCard
          :incident="incident"
          :alerts="alerts"
          :name-of="nameOf"
          :leading="at === 0"
          @silence="emit('silence', incident)"
          @refill="emit('refill', $event)"
        />
      </template>
      <Panel v-if="cards.length === 0" flush
        ><EmptyState :icon="CheckCheck" :title="calm" :text="t('incidents.nothingHint')"
      /></Panel>
    </template>
    <Panel class="past" flush :heading="t('incidents.earlier')">
      <LastWeek :cluster-id="clusterId" :incidents="past" @choose="choose" />
      <ul>
        <li v-for="incident of lines" :key="incident.id">
          <IncidentCard
            v-if="incident.id === chosen?.id"
            leading
            :incident="incident"
            :alerts="alerts"
            :name-of="nameOf"
          />
          <IncidentLine v-else :incident="incident" @choose="choose" />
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
