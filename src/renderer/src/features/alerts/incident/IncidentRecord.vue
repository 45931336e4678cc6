<script setup lang="ts">
/** One incident: what it amounts to, the next step, then the evidence and what was done. */
import { computed, onMounted, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { activityOfIncident } from '#contract/activity-periods'
import { accountsOf, type Incident } from '#contract/incidents'
import RelatedActivity from '#renderer/components/activity/RelatedActivity.vue'
import { useTime } from '#renderer/composables'
import { isSettled, type IncidentRow } from '#renderer/composables/incidents/rows'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import SilenceList from '../SilenceList.vue'
import AccountTable from './AccountTable.vue'
import IncidentActivity from './IncidentActivity.vue'
import IncidentCause from './IncidentCause.vue'
import IncidentChanges from './IncidentChanges.vue'
import IncidentCharts from './IncidentCharts.vue'
import IncidentHeader from './IncidentHeader.vue'
import IncidentTools from './IncidentTools.vue'
import LostWrites from './LostWrites.vue'
import NextStep from './NextStep.vue'
import StillToRepair from './StillToRepair.vue'
import { useEvidence } from '#renderer/composables/incidents/useEvidence'
import WriteBars from './WriteBars.vue'

/** With `whole`, `row` is one cluster's part of that incident. */
const props = defineProps<{ clusterId: string; row: IncidentRow; whole?: Incident }>()
const [router, time] = [useRouter(), useTime()]
const incidentText = useIncidentText()
const incident = computed(() => props.row.incident)
const losses = computed(() =>
  accountsOf(incident.value).flatMap((account) => {
    const loss = account.judgement.lostWrites
    return loss?.verdict === 'lost' ? { account, loss } : []
  }),
)
const saved = useEvidence(incident, props.whole)
const root = useTemplateRef<HTMLElement>('root')
const focus = (): void => root.value?.focus({ preventScroll: true })
onMounted(focus)

function openMoment(atMs: number, clusterId = incident.value.clusterId): void {
  void router.push({ name: 'topology', params: { clusterId } })
  time.goTo(Math.min(Math.ceil(atMs), time.recording?.toMs ?? Date.now() - 1))
}
</script>

<template>
  <article
    ref="root"
    class="q-page"
    tabindex="-1"
    :data-incident="incident.id"
    :aria-label="incidentText.title(incident)"
  >
    <IncidentHeader :cluster-id="clusterId" :row="row" :whole="whole" :evidence="saved.evidence" @open="openMoment">
      <IncidentTools :cluster-id="clusterId" :row="row" @leave="focus" />
    </IncidentHeader>
    <AccountTable v-if="incident.accounts" class="accounts" :accounts="incident.accounts" />
    <div class="columns" :class="{ settled: isSettled(row) && losses.length === 0 }">
      <div class="response">
        <NextStep v-if="!isSettled(row)" :row="row" />
        <StillToRepair v-if="incident.accounts" :judgement="incident.judgement" />
        <LostWrites
          v-for="{ account, loss } of losses"
          :key="account.id"
          :incident="account"
          :whole="whole ?? incident"
          :loss="loss"
        />
        <IncidentChanges :incident="incident" />
        <SilenceList v-if="row.state !== 'resolved' && !incident.accounts" :cluster-id="clusterId" />
      </div>
      <div class="story q-stack">
        <WriteBars v-if="incident.accounts" :accounts="incident.accounts" />
        <IncidentCause :incident="incident" :saved="saved" />
        <template v-if="!incident.accounts">
          <RelatedActivity :subject-at="(nowMs) => activityOfIncident(incident, nowMs)" />
          <IncidentCharts :cluster-id="clusterId" :incident="incident" />
        </template>
        <IncidentActivity :row="row" @open="openMoment" />
      </div>
    </div>
  </article>
</template>

<style scoped>
article {
  outline: none;
  overflow-wrap: anywhere;
}
/* The response comes first for the keyboard, and stands below the title where the page is narrow.
   Once nothing is left to do, it follows the story there. */
.columns {
  display: flex;
  flex-flow: row-reverse wrap;
  align-items: start;
  gap: var(--space-3);
}
.settled {
  flex-wrap: wrap-reverse;
  align-items: end;
}
.response:empty {
  display: none;
}
.response {
  display: grid;
  flex: 1 1 332px;
  grid-template-columns: repeat(auto-fit, minmax(min(300px, 100%), 1fr));
  gap: var(--space-3);
}
.story {
  flex: 999 1 560px;
}
/* The next step then stands above the table. */
@media (max-width: 1160px) {
  article:has(.accounts) :is(.columns, .response, .story) {
    display: contents;
  }
  article:has(.accounts) > :first-child,
  article:has(.accounts) .due {
    order: -1;
  }
}
</style>
