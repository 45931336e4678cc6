<script setup lang="ts">
/** Stands in for a page that only an admin can use. `isHome`: for the first-run screen. */
import { Lock } from 'lucide-vue-next'
import { EmptyState } from '../../ui'
import { tr } from '../../ui/i18n'

defineProps<{ isHome?: boolean }>()
</script>

<template>
  <EmptyState
    :icon="Lock"
    :title="isHome ? tr`No clusters are visible to you` : tr`This page is for admins`"
    :text="tr`Ask an administrator of this console.`"
  />
</template>
