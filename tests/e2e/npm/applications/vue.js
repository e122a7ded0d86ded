// SPDX-License-Identifier: MIT
// Hydrates a server-rendered login page. Its button does nothing until the router has loaded the chunk of the route.
import { createSSRApp, h } from 'vue';
import { createRouter, createWebHashHistory, RouterView } from 'vue-router';

const router = createRouter({
  history: createWebHashHistory(),
  routes: [
    { path: '/', component: () => import('./vue_login.js') },
    { path: '/account', component: { render: () => h('h1', 'Welcome') } },
  ],
});
const app = createSSRApp(RouterView).use(router);
router.isReady().then(() => app.mount('#app'));
