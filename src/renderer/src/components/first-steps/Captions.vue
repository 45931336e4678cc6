<script setup lang="ts">
/** The caption of the moment that a tour has reached, above the time bar. */
import { computed, onMounted, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { X } from 'lucide-vue-next'
import { actionSubject, incidentFields } from '#contract/judgement-fields'
import { useAccess, useClusters, useMessageFormatter, useTime } from '../../composables'
import type { Caption } from '../../composables/tour/captions'
import { useTour, type Tour } from '../../composables/tour/tour'
import { Button, IconButton } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { tourTexts, tourTitles } from './labels'

const props = defineProps<{ tour: Tour; caption: Caption }>()
const formatMessage = useMessageFormatter()
const [router, access, clusters, time, store] = [useRouter(), useAccess(), useClusters(), useTime(), useTour()]
const place = computed(() => props.tour.captions.indexOf(props.caption) + 1)
const next = computed(() => props.tour.captions[place.value])
const facts = computed(() => {
  const { judgement, recording } = props.tour
  const [action] = judgement.actions
  const fields = incidentFields(judgement, recording.toMs)
  const values = new Map(fields.map(({ id, value }) => [id, formatMessage(value)]))
  return {
    cause: values.get('cause') ?? '',
    lostWrites: values.get('lost-writes') ?? '',
    cluster: clusters.byId(recording.clusterId)?.name ?? '',
    member: judgement.lostWrites?.member?.name ?? '',
    action: action ? [translate(action.title), actionSubject(action)].filter(Boolean).join(' ') : '',
  }
})

// The button that began the tour went with its page.
const region = useTemplateRef<HTMLElement>('region')
onMounted(() => region.value?.focus())

function dismiss(): void {
  // The focused button is about to be removed.
  document.querySelector('main')?.focus()
  store.dismiss()
}
</script>

<template>
  <section ref="region" class="captions" tabindex="-1" :aria-label="tr`Captions`">
    <small class="tabular">{{ tr`${place} of ${tour.captions.length}` }}</small>
    <p aria-live="polite" aria-atomic="true">
      <strong>{{
        labelIn(
          tourTitles({
            cluster: facts.cluster,
            cause: facts.cause,
            lostWrites: facts.lostWrites,
            action: facts.action,
          }),
          caption.kind,
        )
      }}</strong>
      {{ labelIn(tourTexts({ cluster: facts.cluster, member: facts.member }), caption.kind) }}
    </p>
    <Button v-if="!next && access.canAll('admin')" variant="primary" @press="router.push('/attach')">{{
      tr`Attach a cluster`
    }}</Button>
    <Button @press="next ? time.goTo(next.atMs) : store.play(tour.name)">{{ next ? tr`Next` : tr`Play again` }}</Button>
    <IconButton :label="tr`Dismiss the captions`" @press="dismiss"><X :size="16" aria-hidden="true" /></IconButton>
  </section>
</template>

<style scoped>
.captions {
  grid-area: captions;
  display: flex;
  align-items: center;
  gap: var(--space-3);
  padding: var(--space-2) var(--space-4);
  border-top: 2px solid var(--accent);
  background: var(--surface-selected);
  color: var(--text-2);
  outline-offset: -2px;
}
.captions > * {
  flex: none;
}
.captions > p {
  flex: 1;
  min-width: 0;
}
strong {
  display: block;
  color: var(--text-1);
  font-size: var(--figure-m);
  line-height: 1.35;
}
</style>
