// SPDX-License-Identifier: MIT
import { h } from 'vue';
import { useRouter } from 'vue-router';

export default {
  setup() {
    const router = useRouter();
    return () => h('button', { onClick: () => router.push('/account') }, 'Log in');
  },
};
