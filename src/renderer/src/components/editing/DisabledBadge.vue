<script setup lang="ts">
/** Marks an entry that is kept, but does nothing. */
import { CirclePause } from 'lucide-vue-next'
import { Badge } from '../../ui'
import { tr } from '../../ui/i18n'
</script>

<template>
  <Badge tone="unknown"><CirclePause :size="11" aria-hidden="true" />{{ tr`Disabled` }}</Badge>
</template>

<style scoped>
.badge {
  vertical-align: middle;
}
</style>
