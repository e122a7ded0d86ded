// SPDX-License-Identifier: MIT
// A list of orders from the URL in the query string. TanStack Query 4 requests nothing while the browser is offline. A response of
// `null` makes the component throw, and React then removes the whole page.
import { QueryClient, QueryClientProvider, useQuery } from '@tanstack/react-query';
import { createRoot } from 'react-dom/client';

/** @returns {Promise<string[]>} */
async function fetchOrders() {
  return (await fetch(location.search.slice(1))).json();
}

function Orders() {
  const { data, isSuccess } = useQuery({ queryKey: ['orders'], queryFn: fetchOrders });
  return <h1>{isSuccess ? `Orders: ${data.length}` : 'Loading'}</h1>;
}

createRoot(document.getElementById('app')).render(
  <QueryClientProvider client={new QueryClient()}>
    <Orders />
  </QueryClientProvider>,
);
