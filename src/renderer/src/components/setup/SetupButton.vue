<script setup lang="ts">
/** Continues the setup of an attached cluster. `ticked` names the optional item that the user has asked for. */
import { useRouter } from 'vue-router'
import { Button } from '../../ui'

defineProps<{ clusterId: string; ticked?: string }>()
const router = useRouter()
</script>

<template>
  <Button size="s" @press="router.push({ name: 'attach', query: { cluster: clusterId, ...(ticked && { ticked }) } })"
    ><slot
  /></Button>
</template>
