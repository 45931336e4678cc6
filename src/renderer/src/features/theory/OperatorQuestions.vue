<script setup lang="ts">
/** Where Learn begins: questions from on-call duty. A recording answers each, and a scenario explains the first. */
import { Play } from 'lucide-vue-next'
import { SHIPPED_RECORDINGS } from '#contract/recordings'
import { useAccess } from '../../composables'
import { TOUR_ACTION_LABELS, TOUR_QUESTIONS } from '../../composables/tour/labels'
import { useTour } from '../../composables/tour/tour'
import { Button } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'

const emit = defineEmits<{ choose: [id: string] }>()
const [access, tour] = [useAccess(), useTour()]
</script>

<template>
  <div class="questions">
    <template v-for="(name, at) of SHIPPED_RECORDINGS" :key="name">
      <section v-if="at === 0 || access.canAll('read')">
        <h2>{{ labelIn(TOUR_QUESTIONS, name) }}</h2>
        <Button v-if="at === 0" variant="primary" @press="emit('choose', 'primary-and-backups')">{{
          tr`Start here`
        }}</Button>
        <Button v-if="access.canAll('read')" :busy="tour.opening === name" @press="tour.play(name)">
          <template #icon><Play :size="14" aria-hidden="true" /></template>{{ labelIn(TOUR_ACTION_LABELS, name) }}
        </Button>
      </section>
    </template>
  </div>
</template>

<style scoped>
.questions {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(240px, 1fr));
  gap: var(--space-3);
  margin: var(--space-3) 0 var(--space-4);
}
section {
  display: flex;
  flex-wrap: wrap;
  align-content: space-between;
  gap: var(--space-3) var(--space-2);
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
h2 {
  width: 100%;
  font-size: var(--text-l);
}
</style>
