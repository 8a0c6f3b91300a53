import { api } from '@/lib/api';

export const GET = (request: Request) => api.fetch(request);
export const POST = GET;
