<script setup lang="ts" generic="Row">
/** Paginates a long list. */
import { computed, ref } from 'vue'
import { useFormat } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ rows: readonly Row[]; label: string }>()
/** A list of up to `wholeMax` rows is not paginated, so that all links of nine members fit. */
const ROWS = { page: 20, wholeMax: 72 } as const
const format = useFormat()
const requestedPage = ref(0)
const pages = computed(() => (props.rows.length <= ROWS.wholeMax ? 1 : Math.ceil(props.rows.length / ROWS.page)))
const page = computed(() => Math.min(requestedPage.value, pages.value - 1))
const from = computed(() => page.value * ROWS.page)
const shown = computed(() => (pages.value === 1 ? props.rows : props.rows.slice(from.value, from.value + ROWS.page)))
const turn = (by: number): void => void (requestedPage.value = (page.value + by + pages.value) % pages.value)
</script>

<template>
  <div class="paged">
    <div v-if="pages > 1" class="pages" role="group" :aria-label="label">
      <span class="faint tabular" role="status">{{
        tr`${format.number(from + 1)} to ${format.number(from + shown.length)} of ${format.number(rows.length)}`
      }}</span>
      <Button size="s" @press="turn(-1)">{{ tr`Previous` }}</Button>
      <Button size="s" @press="turn(1)">{{ tr.context('many')`Next` }}</Button>
    </div>
    <slot :shown="shown" />
  </div>
</template>

<style scoped>
.paged {
  position: relative;
}
.pages {
  position: absolute;
  top: -4px;
  right: 0;
  display: flex;
  align-items: center;
  gap: var(--space-2);
}
</style>
